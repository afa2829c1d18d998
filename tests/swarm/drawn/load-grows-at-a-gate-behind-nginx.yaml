life: v1
title: traffic waits for the pods of a grown load after a deploy
seed: 7106161
canary: {ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: nginx, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 4, maxWeight: 40, stepWeight: 10, webhooks: [{name: slow, type: rollout, url: "http://slow/", timeout: 5m}, {name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 2, startup: 11s, load: 5}
hooks: {slow: {status: 200, takes: 49s}, review: closed}
timeline:
- {at: 38718ms, apply: {apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: podinfo-primary}, ports: [{port: 81}]}}}
- {at: 224306ms, deploy: v2}
- {at: 472085ms, deploy: v13}
- {at: 472085ms, scale: 12}
- {at: 644000ms, load: 11}
- {at: 933928ms, deploy: v4}
- {at: 1244000ms, open: review}
- {at: 1257973ms, canary: other, deploy: w2}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {rules: [{host: a.example.com, http: {paths: [{path: /podinfo, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}, {path: /other, pathType: Prefix, backend: {service: {name: other, port: {number: 80}}}}]}}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: nginx, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: podinfo}, ports: [{port: 81}]}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
