# Blue/green with analyses on both sides of the switch, a person who decides, and an autoscaler.
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart, namespace: prod}
spec:
  selector: {matchLabels: &labels {component: cart, app: cart}}
  template:
    metadata: {labels: *labels}
    spec: {containers: [{name: app, image: "example.com/cart:1", ports: [{containerPort: 8080}]}]}
---
# Converted from Argo Rollout cart.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  annotations:
    coalmine.dev/observe-only: queue-length
    coalmine.dev/step-lengths: promotion=manual
    coalmine.dev/watch: 5m
    coalmine.dev/weight-by: pods
  name: cart
  namespace: prod
spec:
  analysis:
    interval: 1m
    iterations: 2
    metrics:
    - interval: 1m
      name: restarts
      templateRef:
        name: cart-restarts
      thresholdRange:
        max: 0.999999
    - interval: 1m
      name: queue-length
      templateRef:
        name: cart-queue-length
      thresholdRange:
        max: 100
    threshold: 1
  autoscalerRef:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    name: cart
  provider: kubernetes
  service:
    name: cart-active
    port: 8080
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: cart
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata:
  name: cart-restarts
  namespace: prod
spec:
  provider:
    address: http://prometheus:9090
    type: prometheus
  query: sum(restarts{service="{{ service }}-canary"})
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata:
  name: cart-queue-length
  namespace: prod
spec:
  provider:
    address: http://prometheus:9090
    type: prometheus
  query: sum(queue_length)
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: cart, namespace: prod}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: cart} # this changes
  minReplicas: 2
  maxReplicas: 4
# in.yaml:6:13: note: .spec.selector: the selector gains the label app, which tells the versions apart
# in.yaml:8:5: missing: .spec.template: Service cart-active is not among the files, so its port 8080 is a guess
# hint: name the file of the Service, too, or correct spec.service of the Canary
# in.yaml:11:5: note: .spec.strategy: at the peak, both versions together have 5 pods instead of 2, if the autoscaler stays at its minimum
# in.yaml:13:23: missing: .spec.strategy.blueGreen.previewService: the new version's Service is now cart-active-canary
# hint: delete Service cart-preview: the Canary does not start beside it
# in.yaml:20:9: lost: .spec.strategy.blueGreen.postPromotionAnalysis: all metrics are checked before and after the switch, and after it the first failed check rolls back
# in.yaml:23:1: missing: ClusterAnalysisTemplate health is left out, but other Rollouts may need it
# hint: keep it in Git until no Rollout of the cluster uses it
# in.yaml:30:7: note: .spec.metrics[0]: the interval is 1m, so that the first check has data: Argo lets an empty answer pass
# in.yaml:30:7: note: .spec.metrics[0]: one crash of a new pod now rolls back, too
# hint: to prevent that, set the annotation coalmine.dev/restarts: ignore
# in.yaml:30:7: note: .spec.metrics[0]: the Canary needs a load test: it checks the new version before that gets traffic, and rolls every release back if nothing calls it
# hint: add a webhook that sends requests to its Service NAME-canary (docs/reference/load-tester.md)
# in.yaml:31:17: lost: .spec.metrics[0].interval: a Canary has one interval for all steps and metrics: it measures every 1m
# in.yaml:33:25: lost: .spec.metrics[0].successCondition: a check without data now fails
# hint: a load test gives a quiet service some requests
# in.yaml:36:25: lost: .spec.metrics[1].failureCondition: a check without data now fails
# hint: a load test gives a quiet service some requests
# in.yaml:38:7: lost: .spec.metrics[2]: metric ping is left out: a metric of a Canary is a number from a metrics server
# hint: run the test as a webhook (docs/reference/load-tester.md)
# in.yaml:41:1: missing: Deployment cart has no replicas, so it starts with one pod: scale it to the pods that run now before it gets traffic
# hint: follow the steps of docs/migrate/from-argo.md, and do not apply all at once
