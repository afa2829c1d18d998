life: v1
title: the first check after a restart is not taken for the first one of its step
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [10, 20, 30], metrics: [{name: request-duration, interval: 1m, thresholdRange: {max: 500}}]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 7m20s, restart: true}
  - {at: 7m20s, metrics: {request-duration: {versions: {v2: 900}}}}
  - {at: 8m10s, metrics: {request-duration: 10}}
  - {at: 10m30s, metrics: {request-duration: {versions: {v2: 900}}}}
until: 20m
expect: {phase: Failed, event: "at 20% of the traffic: request-duration was 900ms", never: {event: coalmine.dev/warm-up}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: "10=3m, 20=3m"}}}
