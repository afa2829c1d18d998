life: v1
title: a revert that comes with a new Secret is analysed
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 15m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: YQ==}}}
  - {at: 25m10s, deploy: v1}
  - {at: 25m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: Yg==}}}
until: 35m
expect: {promoted: v1, states: [{at: 28m30s, promoted: v2, canaryWeight: 25}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
