# One policy in each spelling of its metric. target.c gives success-share a template with a count.
canary:
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: built-in}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: built-in}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 40]
      metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: counted-template}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: counted-template}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 40]
      metrics:
      - {name: success-share, interval: 1m, thresholdRange: {min: 99}, templateRef: {name: success-share}}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: plain-template}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: plain-template}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 40]
      metrics:
      - {name: queue, interval: 1m, thresholdRange: {max: 5}, templateRef: {name: queue}}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: min-samples, annotations: {coalmine.dev/judge.request-duration: threshold min-samples=50}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: min-samples}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 40]
      metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: gather, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=25m}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: gather}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 40]
      metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
metrics: {request-success-rate: good, request-duration: good, success-share: good, queue: good}
