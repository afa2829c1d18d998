life: v1
title: a copy that cannot be created is reported, and tried again
world: {replicas: 4}
rules: []
until: 700s
expect: {event: Let the operator create it again, serving: 4}
timeline:
- {at: 100s, fail: create ConfigMap, status: 403, for: 100s}
- {at: 101s, delete: ConfigMap/settings-primary}
- {at: 300s, pods: {primary: preempt-one}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: v1, kind: Secret, metadata: {name: key}, type: Opaque, data: {key: YQ==}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: key}}]}]}}}}
