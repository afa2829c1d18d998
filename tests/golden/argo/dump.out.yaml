# Converted from Argo Rollout pay-rollout.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  annotations:
    coalmine.dev/step-lengths: 5=manual, 25=3m
  name: pay-rollout
  namespace: prod
spec:
  analysis:
    interval: 1m
    metrics:
    - interval: 1m
      name: request-duration-2
      templateRef:
        name: pay-rollout-request-duration-2
      thresholdRange:
        max: 0.5
    stepWeights:
    - 5
    - 25
    threshold: 2
  provider: istio
  service:
    gateways:
    - istio-system/public
    hosts:
    - pay.example.com
    match:
    - uri:
        prefix: /api
    port: 80
    targetPort: 8080
    timeout: 5s
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: pay
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata:
  name: pay-rollout-request-duration-2
  namespace: prod
spec:
  provider:
    address: http://prometheus:9090
    type: prometheus
  query: histogram_quantile(0.99, sum(rate(http_seconds_bucket{pod=~"{{ pods }}"}[1m])) by (le))
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: pay
  namespace: prod
spec:
  replicas: 3
  selector:
    matchLabels:
      app: pay
  template:
    metadata:
      labels:
        app: pay
    spec:
      containers:
      - image: example.com/pay:1
        name: app
---
apiVersion: v1
kind: Service
metadata:
  name: pay
  namespace: prod
spec:
  ports:
  - port: 80
    targetPort: 8080
  selector:
    app: pay
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: pay
  namespace: prod
spec:
  gateways:
  - istio-system/public
  hosts:
  - pay.example.com
  http:
  - match:
    - uri:
        prefix: /api
    route:
    - destination:
        host: pay
      weight: 100
    - destination:
        host: pay-canary
      weight: 0
    timeout: 5s
# in.yaml:10:20: missing: .spec.workloadRef: scale Deployment pay up before the Rollout goes, or no pod is left
# hint: follow the steps of docs/migrate/from-argo.md, and do not apply all at once
# in.yaml:19:15: note: .spec.strategy.canary.steps[2]: this step lasts 3m, and not 150s: a step is a number of checks
# in.yaml:22:17: lost: .spec.strategy.canary.steps[4].analysis: the first check comes 1m after the first step, and Argo waits longer
# in.yaml:22:17: lost: .spec.strategy.canary.steps[4].analysis: a Canary checks every metric at every step: request-duration-2 now decides at 5%, too
# in.yaml:24:15: lost: .spec.strategy.canary.steps[5]: the weight of a Canary only grows: it stays at 25%
# in.yaml:33:11: note: .spec.metrics[0]: the interval is 1m, so that the first check has data: Argo waits for it
# in.yaml:34:21: lost: .spec.metrics[0].interval: a Canary has one interval for all steps and metrics: it measures every 1m
# in.yaml:38:29: lost: .spec.metrics[0].failureCondition: a value between the two conditions now fails its check, and waits for nobody
# in.yaml:42:22: note: .spec.metrics[0].provider.prometheus.query: the query now picks the version by the label pod, and not by rollouts_pod_template_hash
# hint: 'coalmine metric' shows whether the series have that label
# in.yaml:50:5: note: the Canary takes over Service pay
# hint: a sync would set its selector back: prepare your deploy tool (docs/guides/deploy-tools.md)
# in.yaml:54:5: missing: the Canary writes its own VirtualService pay, with the hosts, gateways and paths of this one
# hint: compare it with 'coalmine render', and protect it before it leaves Git (docs/guides/deploy-tools.md)
