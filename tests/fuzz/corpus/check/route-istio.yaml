apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web, ports: [{containerPort: 80}]}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {selector: {app: web}, ports: [{name: http, port: 80}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  provider: "istio"
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80, gateways: [public], hosts: [shop.test]}
  analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: front, namespace: shop}
spec:
  gateways: [public, mesh]
  hosts: [shop.test]
  http:
    - match: [{uri: {regex: "/api/.*"}}]
      rewrite: {uri: /}
      timeout: 5s
      route: [{destination: {host: web.shop.svc.cluster.local, port: {number: 80}}}]
