life: v1
title: a renamed target keeps its Service
canary: {service: {name: podinfo, port: 80}}
world: {startup: 8s}
until: 8m
timeline:
  - {at: 62s, edit: {targetRef: {name: other}}}
  - {at: 62s, delete: Deployment/podinfo}
  - {at: 74s, delete: true}
expect: {serving: 1}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
