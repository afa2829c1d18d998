life: v1
title: a fix of a first version is no release that its group waits for
canary: {provider: istio, progressDeadlineSeconds: 540, analysis: {interval: 60s, threshold: 3, iterations: 2}}
world: {replicas: 3, startup: 9s, broken: v1}
timeline:
- {at: 191795ms, deploy: v2}
- {at: 200620ms, canary: other, deploy: w3}
expect: {canaries: {podinfo: {phase: Initialized, promoted: v2}, other: {promoted: w3}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other, annotations: {coalmine.dev/group: shop}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
