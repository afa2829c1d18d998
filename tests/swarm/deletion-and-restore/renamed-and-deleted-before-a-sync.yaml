life: v1
title: the earlier target starts if a deploy tool has given it the Service meanwhile
canary: {service: {name: podinfo, port: 80}}
world: {startup: 8s}
until: 10m
timeline:
  - {at: 62s, edit: {targetRef: {name: other}}}
  - {at: 74s, delete: true}
  - {at: 75500ms, away: 1m}
  - {at: 94s, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
expect: {serving: 2, canaryPods: 2, primaryPods: 0}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {replicas: 3, selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
