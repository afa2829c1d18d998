life: v1
title: the Service moves to the new target, although the old primary cannot be written
canary: {service: {name: podinfo, port: 80}}
world: {startup: 8s}
until: 10m
timeline:
  - {at: 62s, edit: {targetRef: {name: other}}}
  - {at: 79s, fail: update Deployment/podinfo-primary, for: 30s}
  - {at: 82s, delete: true}
expect: {serving: 3, primaryPods: 0, states: [{at: 90s, serving: 3}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {replicas: 3, selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
