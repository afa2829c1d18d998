title: a quick revert while another release has the only turn
maxRollouts: 1
canary:
  - name: web
    annotations: {coalmine.dev/quick-revert: 24h}
    analysis: &policy
      interval: 1m
      threshold: 2
      stepWeights: [1, 10, 50]
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
  - name: cart
    annotations: {coalmine.dev/step-lengths: "1=30m, 10=5m", coalmine.dev/watch: 10m}
    analysis: *policy
timeline:
  - {at: 0s, deploy: v2, canary: web}
  - {at: 10m, deploy: v2, canary: cart}
  - {at: 12m, deploy: v1, canary: web}
expect:
  canaries:
    web: {states: [{at: 20m, promoted: v1}]}
