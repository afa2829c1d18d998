life: v1
title: a deleted copy is not filled with rejected content, and comes back when the original is reverted
world: {replicas: 4}
rules: []
until: 700s
expect: {states: [{at: 450s, serving: 3}], never: {config: {color: blue}}, event: new pods of podinfo-primary cannot start, config: {color: red}}
timeline:
- {at: 100s, metrics: {request-success-rate: 50}}
- {at: 100s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 300s, delete: ConfigMap/settings-primary}
- {at: 400s, pods: {primary: preempt-one}}
- {at: 500s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: v1, kind: Secret, metadata: {name: key}, type: Opaque, data: {key: YQ==}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: key}}]}]}}}}
