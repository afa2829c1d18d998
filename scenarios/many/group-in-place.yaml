title: in in-place mode, one bad member takes the other back, and its fix releases both
canary:
  - name: web
    provider: kubernetes
    annotations: &group {coalmine.dev/group: checkout, coalmine.dev/in-place: "true"}
    analysis: &policy
      interval: 1m
      threshold: 2
      stepWeights: [25, 50]
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
  - {name: pay, provider: kubernetes, annotations: *group, analysis: *policy}
world: {replicas: 4, startup: 20s}
canaries:
  pay: {metrics: {request-success-rate: {versions: {v2: 90, default: 100}}}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, canary: pay, deploy: v3}
expect:
  canaries:
    web: {phase: Succeeded, promoted: v2, states: [{at: 9m, phase: Failed, promoted: v1}]}
    pay: {phase: Succeeded, promoted: v3, states: [{at: 9m, phase: Failed, promoted: v1}]}
