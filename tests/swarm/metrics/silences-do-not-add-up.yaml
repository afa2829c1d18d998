life: v1
title: a value ends a silence, so two that chance explains fail no check
canary: {analysis: {interval: 1m, threshold: 1, stepWeights: [50]}}
world: {replicas: 2}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m30s, metrics: {request-success-rate: {versions: {v1: {value: 100, requests: 15}, v2: none}}}}
  - {at: 7m30s, metrics: {request-success-rate: 100}}
  - {at: 8m30s, metrics: {request-success-rate: {versions: {v1: {value: 100, requests: 15}, v2: none}}}}
  - {at: 9m30s, metrics: {request-success-rate: 100}}
until: 30m
expect: {promoted: v2, event: Wait for more requests}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 50=3m}}}
