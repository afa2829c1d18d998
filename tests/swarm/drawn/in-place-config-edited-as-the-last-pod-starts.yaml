life: v1
title: a pod that starts in the second before an edit counts as started with it
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 240, analysis: {interval: 20s, threshold: 2, maxWeight: 50, stepWeight: 10}}
timeline:
- {at: 75580ms, deploy: v2}
- {at: 156712ms, request: 24, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 156712ms, request: 24, metrics: {request-success-rate: 10}}
- {at: 1500000ms, deploy: v9}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
