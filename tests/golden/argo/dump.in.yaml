# As `kubectl get -o yaml` prints it: a workloadRef, Istio, a pod hash, and steps that a Canary cannot all take.
apiVersion: v1
kind: List
items:
  - apiVersion: argoproj.io/v1alpha1
    kind: Rollout
    metadata: {name: pay-rollout, namespace: prod, uid: "1", resourceVersion: "7"}
    spec:
      replicas: 3
      workloadRef: {apiVersion: apps/v1, kind: Deployment, name: pay}
      strategy:
        canary:
          stableService: pay
          canaryService: pay-canary
          trafficRouting: {istio: {virtualService: {name: pay}}}
          steps:
            - setWeight: 5
            - pause: {}
            - setWeight: 25
            - pause: {duration: 90}
            - analysis:
                templates: [{templateName: latency}]
                args: [{name: hash, valueFrom: {podTemplateHashValue: Latest}}]
            - setWeight: 20
            - setWeight: 100
    status: {phase: Healthy}
  - apiVersion: argoproj.io/v1alpha1
    kind: AnalysisTemplate
    metadata: {name: latency, namespace: prod}
    spec:
      args: [{name: hash}]
      metrics:
        - name: request-duration
          interval: 30s
          count: 3
          failureLimit: 1
          successCondition: result[0] <= 0.5
          failureCondition: result[0] > 1
          provider:
            prometheus:
              address: http://prometheus:9090
              query: histogram_quantile(0.99, sum(rate(http_seconds_bucket{rollouts_pod_template_hash="{{args.hash}}"}[1m])) by (le))
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: pay, namespace: prod}
    spec:
      replicas: 0
      selector: {matchLabels: {app: pay}}
      template: {metadata: {labels: {app: pay}}, spec: {containers: [{name: app, image: "example.com/pay:1"}]}}
  - apiVersion: v1
    kind: Service
    metadata: {name: pay, namespace: prod, resourceVersion: "5"}
    spec: {selector: {app: pay, rollouts-pod-template-hash: 5b9d8c}, ports: [{port: 80, targetPort: 8080}]}
  - apiVersion: networking.istio.io/v1
    kind: VirtualService
    metadata: {name: pay, namespace: prod}
    spec:
      hosts: [pay.example.com]
      gateways: [istio-system/public]
      http:
        - match: [{uri: {prefix: /api}}]
          timeout: 5s
          route: [{destination: {host: pay}, weight: 100}, {destination: {host: pay-canary}, weight: 0}]
