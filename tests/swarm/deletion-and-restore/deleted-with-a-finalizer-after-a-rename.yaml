life: v1
title: the finalizer removes the earlier target's primary, so a restart moves no traffic
canary: {service: {name: podinfo, port: 80}, revertOnDeletion: true}
world: {startup: 8s}
until: 6m
timeline:
  - {at: 62s, edit: {targetRef: {name: other}}}
  - {at: 74s, delete: true}
  - {at: 180s, restart: true}
expect: {serving: 3, canaryPods: 0, primaryPods: 0}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {replicas: 3, selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
