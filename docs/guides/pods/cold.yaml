apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: shop
  namespace: prod
  annotations:
    coalmine.dev/weight-by: pods
    coalmine.dev/series: http_server_requests_seconds_count percentile=90
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 8080}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 250}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: prod}
spec:
  replicas: 10
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
        - name: shop
          image: registry.example.com/shop:1
          ports: [{containerPort: 8080}]
          readinessProbe: {httpGet: {path: /readyz, port: 8080}}
          lifecycle: {preStop: {sleep: {seconds: 10}}}
