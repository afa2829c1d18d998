title: a config that returns to its value of over a day ago is no revert, so its promotion can be undone
canary:
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
world: {configs: red}
timeline:
  - {at: 0s, config: blue}
  - {at: 25h, config: red}
  - {at: 25h3m30s, config: blue}
until: 26h
expect:
  succeeded: 2
  states: [{at: 25h3m20s, phase: Promoting}]
  events: [{text: /Starting canary analysis/, count: 2}]
