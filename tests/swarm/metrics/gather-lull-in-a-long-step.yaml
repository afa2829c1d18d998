life: v1
title: a long step does not use max-wait up, so a late lull loses no release
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {traffic: 600}
timeline: [{at: 5m, deploy: v2}, {at: 35m, traffic: 0}, {at: 53m, traffic: 600}]
until: 70m
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=20m, coalmine.dev/step-lengths: 20=35m}}}
