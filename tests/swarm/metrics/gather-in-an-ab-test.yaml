life: v1
title: the first tester comes after six minutes
canary: {analysis: {interval: 1m, threshold: 2, iterations: 2, match: [{headers: {x-beta: {exact: tester}}}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, metrics: {request-success-rate: {versions: {v2: none}}}}
  - {at: 5m, deploy: v2}
  - {at: 12m, metrics: {request-success-rate: 100}}
until: 1h
expect: {promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=20 max-wait=1h}}}
