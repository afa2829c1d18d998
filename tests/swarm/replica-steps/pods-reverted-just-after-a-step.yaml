# The step has just shrunk the primary, and its controller has not seen that yet.
life: v1
title: the primary gets its pods back although it is not ready
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [50, 75]}}
world: {replicas: 4, startup: 10s}
timeline: [{at: 150s, deploy: v2}, {at: 240030ms, deploy: v1}, {at: 240030ms, pods: {primary: 1}}, {at: 250s, pods: {primary: up}}]
until: 20m
expect: {promoted: v1, primaryPods: 4, states: [{at: 240029ms, primaryPods: 3}, {at: 242s, primaryPods: 4}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
