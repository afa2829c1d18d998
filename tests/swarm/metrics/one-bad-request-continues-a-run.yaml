life: v1
title: after a tolerated result, one bad request among a few promotes nothing
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {traffic: 10}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 5m, metrics: {request-success-rate: {versions: {v2: 70, default: 100}}}}
until: 3h
expect: {phase: Failed, promoted: v1}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: consecutive k=3, coalmine.dev/step-lengths: 20=1h}}}
