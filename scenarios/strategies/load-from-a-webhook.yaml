title: in blue/green, the Canary's own load test gives the metrics their values
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    iterations: 5
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
    webhooks:
      - name: load
        url: http://loadtester.test/
        metadata: {cmd: "hey -z 2m -q 10 -c 2 http://podinfo-canary.test/"}
model: {requests: 100}
expect:
  phase: Succeeded
  checks: {request-success-rate: {fail: 0}}
