# podinfo is a demo application that can fail on request. Changing its tag, message or faults starts a release.
image:
  repository: ghcr.io/stefanprodan/podinfo
  tag: 6.1.3
  pullPolicy: IfNotPresent
  pullSecret: ""
message: Hello from the first version
color: "#34577c"
faults:
  # `error` fails one request in three, and `delay` slows the responses.
  error: false
  delay: false
  # Never become ready.
  unready: false

# The number of pods. With a Canary, the primary starts with this number.
replicas: 2
hpa:
  enabled: false
  minReplicas: 2
  maxReplicas: 4
  cpu: 80
resources:
  requests: {cpu: 50m, memory: 32Mi}
podAnnotations: {}

# `host` is the host of the application's Ingress, for providers nginx and skipper.
# `address` is the ingress controller's. With nginx, skipper, contour and traefik, the load tester must send its requests
# there, because the metrics count only requests that pass the controller.
ingress:
  host: demo.example.com
  address: http://ingress-nginx-controller.ingress-nginx/

canary:
  enabled: true
  # Empty = the operator's meshProvider.
  provider: ""
  # How long a release waits for its pods.
  progressDeadlineSeconds: 60
  # Extra fields of spec.service, such as {gateways: [istio-system/public], hosts: [demo.example.com]} or {gatewayRefs: [...]}.
  service: {}
  # spec.analysis. Every value can be changed on its own: --set canary.analysis.stepWeight=25
  analysis:
    interval: 15s
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics:
    - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
    # auto = 500 ms, or 1200 with provider traefik, whose default buckets have no edge at 500.
    - {name: request-duration, thresholdRange: {max: auto}, interval: 1m}
  # Address of a load tester (charts/loadtester) that serves this namespace, which then sends requests; empty = send them yourself.
  loadtester: ""
