life: v1
title: a Canary that is invalid before its takeover leaves the traffic alone
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 4, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: slow, type: rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 1, startup: 14s, load: 13}
timeline:
- {at: 32552ms, deploy: v2}
- {at: 79498ms, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
- {at: 2700000ms, deploy: v1}
until: 4200s
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {service: {hosts: [a.example.com], gateways: [public]}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
