life: v1
title: a promoted fix never gets ready, with one pod and maxSurge 0
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 1, startup: 2m, broken: v3}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m10s, deploy: v3}
  - {at: 40m15s, command: promote}
until: 60m0s
expect: {phase: Failed, serving: 1}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/quick-revert: 24h}}}
