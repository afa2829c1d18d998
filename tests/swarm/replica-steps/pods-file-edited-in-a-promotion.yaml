life: v1
title: users leave the pods that mount an edited config, and no old pod starts
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20]}}
world: {replicas: 12, startup: 100s}
timeline:
  - {at: 330s, deploy: v2}
  - {at: 725s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
until: 60m
expect:
  phase: Succeeded
  promoted: v2
  serving: 12
  never: {phase: Failed}
  config: {version: b}
  states: [{at: 724s, phase: Promoting}, {at: 842s, phase: Promoting, canaryWeight: 0}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {volumes: [{name: settings, configMap: {name: settings}}]}}}}
