# One Canary for each claim that few scenarios have, with webhooks that can outlast the interval.
canary:
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: long-step, annotations: {coalmine.dev/step-lengths: 20=3m, coalmine.dev/judge.request-success-rate: threshold min-samples=50, coalmine.dev/rollback: at-once}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: long-step}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: pre-rollout, type: pre-rollout, url: "http://hooks.test/", timeout: 90s}
      - {name: rollout, type: rollout, url: "http://hooks.test/", timeout: 25s}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: manual, annotations: {coalmine.dev/step-lengths: 20=manual}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: manual}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: watched, annotations: {coalmine.dev/watch: 3m, coalmine.dev/quick-revert: 24h}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: watched}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: confirm-promotion, type: confirm-promotion, url: "http://hooks.test/", timeout: 90s}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: starved, annotations: {coalmine.dev/judge.request-success-rate: threshold min-samples=50}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: starved}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: confirm-traffic-increase, type: confirm-traffic-increase, url: "http://hooks.test/", timeout: 4m}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: few-requests, annotations: {coalmine.dev/judge.request-success-rate: threshold min-samples=50}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: few-requests}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: rollout, type: rollout, url: "http://hooks.test/", timeout: 25s}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: observed, annotations: {coalmine.dev/observe-only: request-duration, coalmine.dev/window: 00:15-23:00 UTC}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: observed}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {name: request-duration, interval: 1m, thresholdRange: {max: 500}}]
      webhooks:
      - {name: confirm-rollout, type: confirm-rollout, url: "http://hooks.test/", timeout: 90s}
      - {name: rollback, type: rollback, url: "http://hooks.test/", timeout: 90s}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: member, annotations: {coalmine.dev/group: checkout}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: member}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: rollout, type: rollout, url: "http://hooks.test/", timeout: 4m}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: in-git, annotations: {coalmine.dev/git-path: apps/shop, coalmine.dev/git-secret: git}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: in-git}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 40
      maxWeight: 80
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: rollback, type: rollback, url: "http://hooks.test/", timeout: 90s}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: compared, annotations: {coalmine.dev/judge.request-success-rate: mann-whitney alpha=0.2}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: compared}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 5
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: rollout, type: rollout, url: "http://hooks.test/", timeout: 25s}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: by-pods, annotations: {coalmine.dev/weight-by: pods}}
  spec:
    provider: kubernetes
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: by-pods}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 60
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
      webhooks:
      - {name: rollout, type: rollout, url: "http://hooks.test/", timeout: 90s}
- apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata: {name: starved-without-hooks, annotations: {coalmine.dev/judge.request-success-rate: threshold min-samples=50}}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: starved-without-hooks}
    service: {port: 80}
    progressDeadlineSeconds: 180
    analysis:
      interval: 1m
      threshold: 2
      stepWeight: 20
      maxWeight: 40
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
model: {requests: 100}
