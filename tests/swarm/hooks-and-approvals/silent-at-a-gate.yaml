life: v1
title: a version that has passed is rolled back if it stops answering at its gate
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50], webhooks: [{name: gate, type: confirm-promotion, url: "http://gate/"}]}}
world: {traffic: 60}
hooks: {gate: closed}
timeline: [{at: 5m, deploy: v2}, {at: 30m, metrics: {request-success-rate: {versions: {v2: none}}}}]
until: 40m
expect: {phase: Failed, states: [{at: 29m, phase: WaitingPromotion}]}
