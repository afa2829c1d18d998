title: a repair is not rolled back for the errors of the version that it replaces
canary:
  analysis:
    {interval: 30s, threshold: 4, stepWeight: 20, maxWeight: 60, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 5m}]}
model:
  requests: 100
  versions: {v2: {errors: 30%}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 2m10s, deploy: v3}
expect:
  phase: Succeeded
  promoted: v3
  events: [/success rate 70/, /its metrics still see the version before/, /Promotion completed/]
  states: [{at: 2m05s, canaryWeight: 20}, {at: 6m, canaryWeight: 0}]
