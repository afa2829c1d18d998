life: v1
title: new pods of the primary get users in the first release by pods
canary: {provider: kubernetes, analysis: {interval: 5m, stepWeights: [10, 50]}}
world: {replicas: 10, startup: 5s}
timeline:
  - {at: 6m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}}
  - {at: 9m, deploy: v2}
  - {at: 16m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo-primary}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}}}
until: 19m
expect: {states: [{at: 15m30s, statusWeight: 10}, {at: 17m, canaryWeight: 10}]}
