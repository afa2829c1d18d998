# RolloutStuck needs this, because a wait for requests is planned and raises no alert.
life: v1
title: a closed gate stays the reason, although its metric gathers requests
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50, 100], webhooks: [{name: g, type: confirm-traffic-increase, url: "http://g/"}]}}
world: {traffic: 10}
timeline: [{at: 5m, deploy: v2}, {at: 7m30s, close: g}]
until: 75m
expect: {states: [{at: 60m30s, held: Gate}, {at: 63m30s, held: Gate}, {at: 66m30s, held: Gate}, {at: 69m30s, held: Gate}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: "threshold gather=50"}}}
