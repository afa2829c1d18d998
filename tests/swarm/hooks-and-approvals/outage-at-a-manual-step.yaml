life: v1
title: an outage of both versions at a manual step has no verdict for three minutes
canary: {analysis: {interval: 1m, threshold: 1, stepWeights: [20, 50]}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 10m30s, metrics: {request-success-rate: 70}}
  - {at: 11m30s, restart: true}
  - {at: 12m30s, metrics: {request-success-rate: 100}}
  - {at: 20m30s, metrics: {request-success-rate: 70}}
until: 30m
expect: {phase: Failed, states: [{at: 12m15s, held: Approval}, {at: 23m, canaryWeight: 20, failedChecks: 0}, {at: 25m, canaryWeight: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 20=manual}}}
