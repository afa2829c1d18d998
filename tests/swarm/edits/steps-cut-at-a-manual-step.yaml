life: v1
title: a step that an edit makes the last one needs the requests of min-samples
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {traffic: 30}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 12m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {analysis: {stepWeights: [20]}}}}
  - {at: 13m, command: approve}
until: 35m
expect: {promoted: v1, event: too few requests came}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold min-samples=500, coalmine.dev/step-lengths: 20=manual}}}
