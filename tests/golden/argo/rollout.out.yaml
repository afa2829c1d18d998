# The application that from-argo.md moves.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: prod}
spec:
  replicas: 4
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      containers:
        - name: app
          image: example.com/shop:1.0 # CI sets the tag
          ports: [{name: http, containerPort: 8080}]
          lifecycle: {preStop: {sleep: {seconds: 5}}}
---
# Converted from Argo Rollout shop.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  annotations:
    coalmine.dev/step-lengths: 10=5m, 50=10m
  name: shop
  namespace: prod
spec:
  analysis:
    interval: 1m
    metrics:
    - interval: 1m
      name: success
      templateRef:
        name: shop-success
      thresholdRange:
        min: 0.99
    stepWeights:
    - 10
    - 50
    threshold: 3
  ingressRef:
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    name: shop
  provider: nginx
  service:
    port: 80
    portName: http
    targetPort: http
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: shop
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata:
  name: shop-success
  namespace: prod
spec:
  provider:
    address: http://prometheus.monitoring:9090
    type: prometheus
  query: |
    sum(rate(http_requests_total{service="{{ service }}-canary", code!~"5.."}[1m]))
      / sum(rate(http_requests_total{service="{{ service }}-canary"}[1m]))
---
apiVersion: v1
kind: Service
metadata: {name: shop, namespace: prod}
spec:
  selector: {app: shop}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, namespace: prod}
spec:
  ingressClassName: nginx
  rules:
    - host: shop.example.com
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}]
# in.yaml:7:3: lost: .spec.rollbackWindow: a Canary has no rollbackWindow
# hint: coalmine.dev/quick-revert does this for a length of time
# in.yaml:52:1: note: the Canary takes over Service shop
# hint: a sync would set its selector back: prepare your deploy tool (docs/guides/deploy-tools.md)
# in.yaml:69:1: note: Service shop-canary is left out, because the Canary writes it
