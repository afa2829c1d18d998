# The application that from-argo.md moves.
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: shop, namespace: prod}
spec:
  replicas: 4
  rollbackWindow: {revisions: 3}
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
  strategy:
    canary:
      stableService: shop
      canaryService: shop-canary
      trafficRouting:
        nginx: {stableIngress: shop}
      steps:
        - setWeight: 10
        - pause: {duration: 5m}
        - setWeight: 50
        - pause: {duration: 10m}
      analysis:
        startingStep: 1
        templates: [{templateName: success}]
        args: [{name: service, value: shop-canary}]
---
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: success, namespace: prod}
spec:
  args: [{name: service}]
  metrics:
    - name: success
      interval: 1m
      failureLimit: 2
      successCondition: result[0] >= 0.99
      provider:
        prometheus:
          address: http://prometheus.monitoring:9090
          query: |
            sum(rate(http_requests_total{service="{{args.service}}", code!~"5.."}[1m]))
              / sum(rate(http_requests_total{service="{{args.service}}"}[1m]))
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
---
apiVersion: v1
kind: Service
metadata: {name: shop-canary, namespace: prod}
spec:
  selector: {app: shop}
  ports: [{name: http, port: 80, targetPort: http}]
