title: a watch forgives one restart of a container, but not a second
canary:
  provider: istio
  annotations: {coalmine.dev/watch: 10m}
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 50}
world: {replicas: 4}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 3m30s, pods: {canary: restarted}}
  - {at: 6m30s, pods: {canary: restarted}}
expect:
  states: [{at: 6m, phase: Progressing, canaryWeight: 100}, {at: 6m35s, phase: Failed, canaryWeight: 0}]
  events: [/forgives one restart/, /a pod of the new version has failed/]
