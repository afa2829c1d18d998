life: v1
title: a Service that a sync has changed leads to the primary within an interval of its return
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 480, analysis: {interval: 20s, threshold: 1, maxWeight: 10, stepWeight: 10}}
timeline:
- {at: 67000ms, pods: {primary: down}}
- {at: 67187ms, delete: Secret/db}
- {at: 112052ms, note: the syncs end}
- {at: 112052ms, sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 2, maxReplicas: 30}}, by: helm, until: 112052ms}
- {at: 112052ms, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, by: helm, until: 112052ms}
- {at: 552188ms, deploy: v8}
- {at: 643901ms, pods: {primary: up}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/window: 'Thu 0:03-23'}}}
