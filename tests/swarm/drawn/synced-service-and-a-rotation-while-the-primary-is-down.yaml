life: v1
title: the only pods that serve are kept when a Secret changes
seed: 5580493
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 4, iterations: 2, webhooks: [{name: slow, type: rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 4, startup: 7s, load: 13}
hooks: {slow: {status: 200, takes: 5s}}
timeline:
- {at: 13288ms, sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 2, maxReplicas: 30}}, by: argocd-controller, until: 933000ms}
- {at: 13288ms, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, by: argocd-controller, until: 933000ms}
- {at: 32000ms, pods: {primary: down}}
- {at: 33139ms, deploy: v2}
- {at: 54981ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 59665ms, delete: Secret/db}
- {at: 103378ms, deploy: v1}
- {at: 255010ms, deploy: v8}
- {at: 315911ms, pods: {primary: up}}
- {at: 933000ms, note: the syncs end}
- {at: 1500000ms, deploy: v9}
- {at: 2700000ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
until: 4200s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 1h}}}
