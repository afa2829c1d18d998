life: v1
title: another autoscaler waits for the end of a pause
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 60, analysis: {interval: 10s, threshold: 5, iterations: 4, webhooks: [{name: switch, type: rollback, url: "http://switch/"}]}}
timeline:
- {at: 38842ms, deploy: v2}
- {at: 48625ms, command: pause}
- {at: 80531ms, apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: second}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, maxReplicas: 30}}}
- {at: 80531ms, edit: {autoscalerRef: {name: second}}}
- {at: 80531ms, delete: HorizontalPodAutoscaler/podinfo}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, maxReplicas: 30}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
