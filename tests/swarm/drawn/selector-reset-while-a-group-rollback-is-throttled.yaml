life: v1
title: a deploy tool resets the selector while the API server delays the rollback of a group, and it is restored before the pods stop
canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 60s, threshold: 2, iterations: 1}}
timeline:
- {at: 224000ms, canary: cart, deploy: n2}
- {at: 224128ms, deploy: v2}
- {at: 380275ms, sync: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 2, maxReplicas: 30}}, by: argocd-controller, until: 1124000ms}
- {at: 380275ms, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, by: argocd-controller, until: 1124000ms}
- {at: 418103ms, fail: update Deployment, status: 429, retryAfter: 40m, times: 2}
- {at: 418103ms, metrics: {request-success-rate: 10}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: test}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: test, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c', coalmine.dev/git-path: app, coalmine.dev/git-secret: cart}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 20s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
