title: in place, a quick revert takes as long as a rolling update, and 30 seconds
canary:
  annotations: {coalmine.dev/in-place: "true", coalmine.dev/quick-revert: 24h}
  provider: kubernetes
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}
world: {replicas: 8, startup: 125s}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 20m, deploy: v1}
expect:
  # Four pods start at once, and the other four when the promotion begins.
  states:
    - {at: 22m30s, phase: Progressing}
    - {at: 24m35s, phase: Promoting}
    - {at: 24m45s, phase: Succeeded}
  promoted: v1
