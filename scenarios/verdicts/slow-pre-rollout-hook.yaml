# The first step comes at 2m30s, after the test. The check at 3m is empty, and starts the load test.
title: the wait for a first value begins after a slow pre-rollout webhook
canary:
  provider: kubernetes
  analysis:
    interval: 30s
    threshold: 1
    iterations: 3
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
    webhooks:
      - {name: test, type: pre-rollout, url: "http://tester.test/", timeout: 3m}
      - {name: load, url: "http://flagger-loadtester.test/", metadata: {cmd: "hey -z 1m -q 10 -c 2 http://podinfo-canary.test/"}}
hooks: {test: {status: 200, takes: 2m}}
model: {requests: 100}
expect:
  phase: Succeeded
  never: {failedChecks: {above: 0}}
