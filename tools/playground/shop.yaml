# The application of `coalmine playground`.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers: [{name: app, image: "shop:1", ports: [{containerPort: 80}]}]
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 1
    stepWeights: [20, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 30s}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 30s}
