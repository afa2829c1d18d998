life: v1
title: a second try by pods keeps the replicas that came with its version
canary: {provider: kubernetes, progressDeadlineSeconds: 60}
world: {replicas: 4}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 55s, scale: 10}
  - {at: 75s, metrics: {request-success-rate: {error: away}}}
  - {at: 5m, metrics: {request-success-rate: 100}}
until: 20m
expect: {promoted: v2, primaryPods: 10}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
