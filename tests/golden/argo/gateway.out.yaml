# The plugin for the Gateway API, Services with other names, and a second rule.
apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: prod}
spec:
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec: {containers: [{name: app, image: "example.com/api:1"}]}
---
# Converted from Argo Rollout api.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  annotations:
    coalmine.dev/restarts: ignore
    coalmine.dev/step-lengths: 30=manual
  name: api
  namespace: prod
spec:
  analysis:
    interval: 1m
    stepWeights:
    - 30
    threshold: 1
  provider: gatewayapi:v1
  service:
    gatewayRefs:
    - name: public
      namespace: infra
    hosts:
    - api.example.com
    match:
    - uri:
        prefix: /v1
    name: api-stable
    port: 80
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: api
---
apiVersion: v1
kind: Service
metadata: {name: api-stable, namespace: prod}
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
# in.yaml:6:3: note: .spec: without replicas, the Deployment has one pod
# hint: if an autoscaler scales the Rollout, name its file, too
# in.yaml:13:22: missing: .spec.strategy.canary.canaryService: the new version's Service is now api-stable-canary
# hint: delete Service api-next: the Canary does not start beside it
# in.yaml:17:1: note: the Canary takes over Service api-stable
# hint: a sync would set its selector back: prepare your deploy tool (docs/guides/deploy-tools.md)
# in.yaml:27:1: missing: Service api-admin would have no pods between releases, so the Canary does not start
# hint: let it select a label that both versions have, or delete it
# in.yaml:32:1: missing: the Canary writes its own HTTPRoute api-stable, with the hosts, gateways and paths of this one
# hint: compare it with 'coalmine render', and delete it once the Canary is installed
# in.yaml:39:7: lost: .spec.rules[0]: the route of a Canary has one rule
# hint: move it into a route of its own
