life: v1
title: a revert of an image and its config stays quick after three rotations of a Secret
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 5m10s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 15m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: YQ==}}}
  - {at: 25m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: Yg==}}}
  - {at: 35m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: Yw==}}}
  - {at: 44m, restart: true}
  - {at: 45m10s, deploy: v1}
  - {at: 45m10s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
until: 50m
expect: {phase: Succeeded, states: [{at: 45m, phase: Succeeded}, {at: 46m5s, promoted: v1, config: {color: red, password: Yw==}}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
