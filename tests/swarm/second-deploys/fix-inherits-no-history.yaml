# The judge forgives the one bad check of v3. With those of v2, it would not.
life: v1
title: a fix does not inherit the history of a judge
canary: {analysis: {interval: 10s, threshold: 1, maxWeight: 80, stepWeight: 10}}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 95s, deploy: v3}
  - {at: 125s, metrics: {request-success-rate: 90}}
  - {at: 135s, metrics: {request-success-rate: 100}}
expect: {promoted: v3}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: k-of-n k=3 n=8}}}
