life: v1
title: observed metrics stop nothing, whether they fail or lack their template
canary:
  analysis:
    metrics:
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: apdex, templateRef: {name: apdex}, thresholdRange: {min: 1}}
metrics: {request-duration: 900}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, restart: true}
expect: {promoted: v2, failedChecks: 0, event: would have failed this check}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/observe-only: "request-duration, apdex"}}
