life: v1
title: deleted copies come back, also after a restart, so that evicted pods of the primary can start
world: {replicas: 4}
rules: []
until: 700s
expect: {states: [{at: 290s, serving: 4}], serving: 4, event: Secret key-primary.test was gone}
timeline:
- {at: 100s, delete: ConfigMap/settings-primary}
- {at: 200s, pods: {primary: preempt-one}}
- {at: 300s, away: 60s}
- {at: 320s, delete: Secret/key-primary}
- {at: 500s, pods: {primary: preempt-one}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: v1, kind: Secret, metadata: {name: key}, type: Opaque, data: {key: YQ==}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: key}}]}]}}}}
