# The new version gets about four requests a minute, so most windows hold a single error.
life: v1
title: a single bad request is no good result for consecutive
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {traffic: 20}
metrics: {request-success-rate: {versions: {v2: 70}}}
timeline: [{at: 5m, deploy: v2}]
until: 25m
expect: {phase: Failed, promoted: v1, canaryWeight: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: consecutive k=3, coalmine.dev/step-lengths: 20=1h}}}
