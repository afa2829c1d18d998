life: v1
title: the version that has all users gets its replicas back at once
canary: {provider: kubernetes, analysis: {interval: 1m, iterations: 2}}
world: {replicas: 10, startup: 40s}
timeline: [{at: 150s, deploy: v2}, {at: 8m5s, scale: 1}]
until: 30m
expect: {promoted: v2, primaryPods: 10, states: [{at: 8m7s, canaryWeight: 100, canaryPods: 10}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 10m}}}
