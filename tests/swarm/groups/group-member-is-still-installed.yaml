# Pods start slowly, and one of podinfo's primary comes only after ten minutes.
life: v1
title: a group waits for a member that got a new revision during its installation
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 4, iterations: 1, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 3, startup: 149s}
timeline:
- {at: 70285ms, deploy: v2}
- {at: 81444ms, canary: other, deploy: w3}
- {at: 121367ms, pods: {primary: 2}}
- {at: 10m, pods: {primary: up}}
until: 1h
expect: {promoted: v2, canaries: {other: {promoted: w3}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other, annotations: {coalmine.dev/group: shop}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
