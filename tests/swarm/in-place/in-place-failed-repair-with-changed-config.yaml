life: v1
title: the rollback of a repair stops no old pod whose config has changed
canary: {provider: kubernetes, progressDeadlineSeconds: 420, analysis: {interval: 10s, threshold: 5, maxWeight: 20, stepWeight: 10}}
timeline:
- {at: 34938ms, deploy: v2}
- {at: 56611ms, request: 46, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 56611ms, request: 46, metrics: {request-success-rate: 10}}
- {at: 3736404ms, pods: {primary: down}}
- {at: 3746206ms, deploy: v11}
expect: {phase: Failed, promoted: v2, primaryPods: 2}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/window: 'Thu 0-1'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
