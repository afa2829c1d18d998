life: v1
title: a rejected version stays stopped after a restart, even if the new target has no pods
canary: {service: {name: podinfo, port: 80}}
world: {startup: 8s}
until: 10m
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: 50}}
  - at: 3m
    apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {replicas: 3, selector: {matchLabels: {app: podinfo, gen: two}}, template: {metadata: {labels: {app: podinfo, gen: two}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
  - {at: 242s, edit: {targetRef: {name: other}}}
  - {at: 244s, delete: true}
  - {at: 245500ms, away: 1m}
  - {at: 260s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {replicas: 0}}}
expect: {canaryPods: 0, primaryPods: 0}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}
