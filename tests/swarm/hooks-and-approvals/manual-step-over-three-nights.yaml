life: v1
title: quiet nights do not end a release for good while it waits for a person
canary: {analysis: {interval: 1m, stepWeights: [10, 25]}}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 20m, metrics: {request-success-rate: none}}
  - {at: 40m, metrics: {request-success-rate: 100}}
  - {at: 60m, metrics: {request-success-rate: none}}
  - {at: 80m, metrics: {request-success-rate: 100}}
  - {at: 100m, metrics: {request-success-rate: none}}
  - {at: 120m, metrics: {request-success-rate: 100}}
  - {at: 140m, command: approve}
until: 150m
expect: {promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 25=manual}}}
