life: v1
title: a Canary without an autoscaler needs no pods for the load of another one
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 10s, threshold: 4, maxWeight: 40, stepWeight: 10}}
world: {replicas: 2, startup: 9s, load: 6}
timeline:
- {at: 669882ms, metrics: {request-success-rate: {versions: {w1: 10}}}}
- {at: 669882ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 983669ms, load: 2}
- {at: 1859185ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/judge.request-success-rate: consecutive k=2}}}
