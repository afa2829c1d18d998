life: v1
title: a quiet version that has passed waits for its approval, although most windows are empty
canary: {progressDeadlineSeconds: 60, analysis: {interval: 10s, threshold: 3, stepWeights: [10]}}
world: {traffic: 3}
timeline: [{at: 5m, deploy: v2}, {at: 50m, command: approve}]
until: 60m
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 10=manual}}}
