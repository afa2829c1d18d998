life: v1
title: the note names the kind of its own primary
world: {startup: 8s}
until: 5m
timeline:
  - {at: 12s, edit: {targetRef: {name: other, kind: DaemonSet}}}
  - {at: 25s, delete: true}
expect: {serving: 3, primaryPods: 0}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}
--- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
