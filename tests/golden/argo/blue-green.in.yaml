# Blue/green with analyses on both sides of the switch, a person who decides, and an autoscaler.
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: cart, namespace: prod}
spec:
  selector: {matchLabels: &labels {component: cart}}
  template:
    metadata: {labels: *labels}
    spec: {containers: [{name: app, image: "example.com/cart:1", ports: [{containerPort: 8080}]}]}
  strategy:
    blueGreen:
      activeService: cart-active
      previewService: cart-preview
      autoPromotionEnabled: false
      scaleDownDelaySeconds: 300
      prePromotionAnalysis:
        templates: [{templateName: health, clusterScope: true}]
        args: [{name: service, value: cart-preview}]
      postPromotionAnalysis:
        templates: [{templateName: health, clusterScope: true}]
        args: [{name: service, value: cart-active}]
---
apiVersion: argoproj.io/v1alpha1
kind: ClusterAnalysisTemplate
metadata: {name: health}
spec:
  args: [{name: service}, {name: limit, value: "1"}]
  dryRun: [{metricName: Queue.*}]
  metrics:
    - name: restarts
      interval: 30s
      count: 4
      successCondition: len(result) == 0 || result[0] < {{ args.limit }}
      provider: {prometheus: {address: "http://prometheus:9090", query: 'sum(restarts{service="{{args.service}}"})'}}
    - name: Queue Length
      failureCondition: result[0] > 100
      provider: {prometheus: {address: "http://prometheus:9090", query: sum(queue_length)}}
    - name: ping
      provider: {web: {url: "http://{{args.service}}/healthz"}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: cart, namespace: prod}
spec:
  scaleTargetRef: {apiVersion: argoproj.io/v1alpha1, kind: Rollout, name: cart} # this changes
  minReplicas: 2
  maxReplicas: 4
