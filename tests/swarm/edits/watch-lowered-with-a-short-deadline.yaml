# The deadline is one interval, and that tick only corrects the routes.
life: v1
title: a watch that gets its users back is checked before its time is up
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 60, analysis: {interval: 60s, threshold: 1, maxWeight: 40, stepWeight: 10}}
timeline:
- {at: 205855ms, deploy: v2}
- {at: 560920ms, routes: {primary: 10, canary: 90}}
expect: {promoted: v2, canaryWeight: 0, states: [{at: 205s, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 180s}}}
