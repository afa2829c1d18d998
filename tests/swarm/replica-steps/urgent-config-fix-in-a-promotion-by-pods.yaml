life: v1
title: by pods, a promoted fix of a config replaces the promotion, after its pods have started
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 20m15s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 20m20s, command: promote}
until: 35m0s
expect: {phase: Succeeded, config: {color: blue}, serving: 8, states: [{at: 20m14s, phase: Promoting}, {at: 22m0s, config: {color: red}}, {at: 24m0s, config: {color: blue}}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/quick-revert: 24h}}}
