life: v1
title: after a manual step, a service without requests gets the rest of max-wait, and no more
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {traffic: 600}
timeline: [{at: 5m, deploy: v2}, {at: 30m, traffic: 0}, {at: 55m, command: approve}]
until: 90m
# One minute of max-wait has passed before the manual step. The progress deadline is 10 minutes.
expect: {states: [{at: 83m, canaryWeight: 50}, {at: 87m, phase: Failed}], event: too few requests came}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=20m, coalmine.dev/step-lengths: 20=manual}}}
