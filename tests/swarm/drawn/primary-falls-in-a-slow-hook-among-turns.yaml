life: v1
title: traffic leaves a primary that falls during a slow webhook, beside other Canaries
seed: 5510440
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 1, maxWeight: 20, stepWeight: 10, webhooks: [{name: slow, type: rollout, url: "http://slow/", timeout: 5m}, {name: review, type: confirm-promotion, url: "http://review/"}]}}
world: {replicas: 3, startup: 12s, load: 6}
operator: {enable-config-tracking: false, max-rollouts: 1}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 16s}, review: closed}
timeline:
- {at: 0ms, metrics: {request-success-rate: {versions: {bad: 10}}}}
- {at: 70000ms, canary: cart, deploy: bad}
- {at: 70000ms, canary: mail, deploy: bad}
- {at: 70808ms, deploy: v2}
- {at: 96153ms, canary: cart, command: pause}
- {at: 100243ms, canary: pay, deploy: n2}
- {at: 110289ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 155288ms, during: slow, pods: {primary: down}}
- {at: 216153ms, deploy: v13}
- {at: 445591ms, deploy: v4}
- {at: 467253ms, canary: cart, deploy: n1}
- {at: 490000ms, load: 12}
- {at: 755651ms, restart: {enable-config-tracking: true}}
- {at: 1090000ms, open: review}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: test}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: test, annotations: {}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: pay, namespace: test}, spec: {selector: {matchLabels: {app: pay}}, template: {metadata: {labels: {app: pay}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: pay, namespace: test, annotations: {}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: pay}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: mail, namespace: test}, spec: {selector: {matchLabels: {app: mail}}, template: {metadata: {labels: {app: mail}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: mail, namespace: test, annotations: {}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: mail}, service: {port: 80}, analysis: {interval: 20s, threshold: 2, maxWeight: 10, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once}}}
