# A cache behind an Istio gateway. Its VirtualService has only a tcp rule.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: prod}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: example.com/cache:1
          ports: [{containerPort: 7000}]
          readinessProbe: {tcpSocket: {port: 7000}}
          lifecycle: {preStop: {sleep: {seconds: 10}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: prod}
spec:
  selector: {app: web}
  ports: [{name: cache, port: 7000}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: web, namespace: prod}
spec:
  hosts: [cache.example.com]
  gateways: [infra/edge]
  tcp:
    - match: [{port: 7000}]
      route: [{destination: {host: web, port: {number: 7000}}}]
