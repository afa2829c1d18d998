# An example that begins with `kind:` is laid over the object of that kind.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: latency, namespace: test}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: up{app="{{ target }}"}
---
apiVersion: flagger.app/v1beta1
kind: AlertProvider
metadata: {name: on-call, namespace: test}
spec: {type: slack}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo, namespace: test}
spec:
  selector:
    matchLabels: {app: podinfo}
  template:
    metadata:
      labels: {app: podinfo}
    spec:
      containers:
        - name: app
          ports: [{name: http, containerPort: 9898}]
          lifecycle: {preStop: {sleep: {seconds: 10}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: podinfo, namespace: test}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  minReplicas: 2
  maxReplicas: 4
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: podinfo, namespace: test}
spec:
  scaleTargetRef: {name: podinfo}
  minReplicaCount: 2
---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: shop, namespace: test}
spec:
  replicas: 10
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      containers: [{name: app, image: "example.com/shop:1"}]
  strategy:
    canary:
      steps: [{setWeight: 20}, {pause: {}}]
---
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: requests, namespace: test}
spec:
  args: [{name: hash}]
  metrics:
    - name: requests
      interval: 1m
      successCondition: result[0] >= 10
      provider:
        prometheus:
          address: http://prometheus:9090
          query: sum(rate(http_requests_total{rollouts_pod_template_hash="{{args.hash}}"}[1m]))
