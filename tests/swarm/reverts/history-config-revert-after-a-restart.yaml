# Most rules are off, because they know versions only by their images and configs.
life: v1
title: the revert of a config is quick after kubectl rollout restart
metrics: {request-success-rate: {versions: {default: 100}}}
timeline:
  - {at: 230s, deploy: v2}
  - {at: 830s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: c1}}}
  - {at: 855s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: t855}}}}}}
  - {at: 1550s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: c0}}}
until: 30m
rules: [no users on pods that do not exist]
expect: {states: [{at: 1680s, config: {color: c0}}]}
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}
world: {replicas: 4, startup: 90s}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: c0}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
