title: in place, a person can promote a version while the Deployment has no replicas
canary:
  annotations: {coalmine.dev/in-place: "true"}
  provider: kubernetes
  analysis: {interval: 1m, threshold: 2, stepWeights: [10, 50]}
world: {replicas: 10, startup: 10s}
timeline:
  - {at: 0s, scale: 0}
  - {at: 0s, deploy: v2}
  - {at: 5m, command: promote}
  - {at: 20m, scale: 10}
expect:
  states: [{at: 4m, phase: Progressing}, {at: 19m, phase: Succeeded}]
  promoted: v2
