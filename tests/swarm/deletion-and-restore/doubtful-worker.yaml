life: v1
title: a worker with a failed check takes no work after the deletion
canary: {provider: kubernetes, service: null, analysis: {threshold: 50}}
metrics: {request-success-rate: {versions: {v2: 50}}}
world: {replicas: 5}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 3m, delete: true}
expect: {promoted: v1, primaryPods: 5, canaryPods: 0, states: [{at: 179s, canaryPods: 1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
