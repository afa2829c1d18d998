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
  provider: "gatewayapi:v1"
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80, gatewayRefs: [{name: public}], hosts: [shop.test], match: [{uri: {prefix: /api}}]}
  analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec:
  parentRefs: [{name: public, sectionName: https}]
  hostnames: [shop.test, "*.shop.test"]
  rules:
    - matches: [{path: {type: PathPrefix, value: /}, headers: [{name: x-beta, value: "1"}]}]
      filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: x-a, value: b}]}}]
      backendRefs: [{name: web, port: 80}]
