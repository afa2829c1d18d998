life: v1
title: a version that answers no tester ends at the limit of the wait
canary: {analysis: {interval: 1m, threshold: 2, iterations: 2, match: [{headers: {x-beta: {exact: tester}}}]}}
world: {replicas: 2}
timeline:
  - {at: 1m, metrics: {request-success-rate: {versions: {v2: none}}}}
  - {at: 5m, deploy: v2}
until: 45m # both tries take max-wait and the progress deadline
expect: {phase: Failed, promoted: v1, event: too few requests came}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=20 max-wait=5m}}}
