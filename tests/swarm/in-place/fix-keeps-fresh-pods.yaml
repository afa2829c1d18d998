life: v1
title: during an outage, a manual step stops no pod of the fix that waits for minReadySeconds
canary: {provider: kubernetes, analysis: {interval: 10s, threshold: 2, stepWeights: [10, 50]}}
world: {replicas: 3, startup: 11s}
timeline: [{at: 200s, pods: {primary: down}}, {at: 201s, deploy: v2}]
until: 6m
expect: {states: [{at: 230s, canaryPods: 3}, {at: 5m, canaryPods: 3, serving: 3}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {minReadySeconds: 6}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: 10=manual}}}
