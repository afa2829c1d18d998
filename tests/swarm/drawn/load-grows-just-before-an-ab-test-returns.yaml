life: v1
title: load grows just before an A/B test returns
seed: 17000501
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: gatewayapi:v1, progressDeadlineSeconds: 240, analysis: {interval: 60s, threshold: 5, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {name: queue, interval: 1m, thresholdRange: {max: 500}, templateRef: {name: queue}}], webhooks: [{name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 1, startup: 4s, load: 3}
hooks: {review: closed}
timeline:
- {at: 238000ms, pods: {primary: down}}
- {at: 239000ms, metrics: {request-success-rate: {versions: {w5: 10}}}}
- {at: 239000ms, canary: other, deploy: w5}
- {at: 239904ms, deploy: v2}
- {at: 480848ms, deploy: v8}
- {at: 533067ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
- {at: 622012ms, pods: {primary: up}}
- {at: 659000ms, load: 14}
- {at: 1139000ms, deploy: v12}
- {at: 1259000ms, open: review}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other, annotations: {coalmine.dev/group: shop}}}
--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: queue}, spec: {provider: {type: prometheus, address: "http://prometheus"}, query: 'max(queue{pod=~"{{ pods }}"})'}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
