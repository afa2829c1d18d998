# The judge forgives single bad values. A new process must keep it, although another annotation is wrong.
life: v1
title: a misspelt annotation does not take the judges away
canary: {analysis: {threshold: 1}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
  - {at: 65s, restart: true}
  - {at: 100s, metrics: {request-success-rate: 90}}
  - {at: 109s, metrics: {request-success-rate: 100}}
  - {at: 3m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: 10m}}}}
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: consecutive k=3}}}
