# The plugin for the Gateway API, Services with other names, and a second rule.
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: api, namespace: prod}
spec:
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec: {containers: [{name: app, image: "example.com/api:1"}]}
  strategy:
    canary:
      stableService: api-stable
      canaryService: api-next
      trafficRouting: {plugins: {argoproj-labs/gatewayAPI: {httpRoute: api, namespace: prod}}}
      steps: [{setWeight: 30}, {pause: {}}]
---
apiVersion: v1
kind: Service
metadata: {name: api-stable, namespace: prod}
spec: {selector: {app: api}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: api-next, namespace: prod}
spec: {selector: {app: api}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: api-admin, namespace: prod}
spec: {selector: {app: api}, ports: [{port: 9000}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api, namespace: prod}
spec:
  parentRefs: [{name: public, namespace: infra}]
  hostnames: [api.example.com]
  rules:
    - matches: [{path: {type: PathPrefix, value: /docs}}]
      backendRefs: [{name: docs, port: 80}]
    - matches: [{path: {type: PathPrefix, value: /v1}}]
      backendRefs: [{name: api-stable, port: 80}, {name: api-next, port: 80}]
