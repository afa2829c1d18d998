life: v1
title: member promoted alone waits in its next release
seed: 16001039
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: contour, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 4, maxWeight: 20, stepWeight: 10}}
world: {replicas: 2, startup: 1s, load: 5}
operator: {max-rollouts: 1}
timeline:
- {at: 0ms, metrics: {request-success-rate: {versions: {bad: 10}}}}
- {at: 16894ms, load: 6}
- {at: 78000ms, canary: cart, deploy: n2}
- {at: 78820ms, deploy: v2}
- {at: 108579ms, canary: pay, deploy: n2}
- {at: 112527ms, canary: stock, deploy: n2}
- {at: 138500ms, metrics: {request-success-rate: 90}}
- {at: 140724ms, load: 1}
- {at: 154846ms, command: promote}
- {at: 154851ms, request: 14, deploy: v5}
- {at: 158500ms, metrics: {request-success-rate: 100}}
- {at: 175138ms, deploy: v15}
- {at: 514183ms, canary: pay, deploy: n3}
- {at: 934212ms, canary: mail, deploy: n1}
- {at: 1060750ms, load: 5}
- {at: 1500000ms, deploy: v9}
until: 3000s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: test}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: test, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 10, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: pay, namespace: team-c}, spec: {selector: {matchLabels: {app: pay}}, template: {metadata: {labels: {app: pay}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: pay, namespace: team-c, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: pay}, service: {port: 80}, analysis: {interval: 20s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: mail, namespace: team-c}, spec: {selector: {matchLabels: {app: mail}}, template: {metadata: {labels: {app: mail}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: mail, namespace: team-c, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: mail}, service: {port: 80}, analysis: {interval: 30s, threshold: 2, maxWeight: 10, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: stock, namespace: test}, spec: {selector: {matchLabels: {app: stock}}, template: {metadata: {labels: {app: stock}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: stock, namespace: test, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: stock}, service: {port: 80}, analysis: {interval: 30s, threshold: 2, maxWeight: 10, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
