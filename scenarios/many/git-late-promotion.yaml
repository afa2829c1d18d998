title: a promotion that is only late asks for no revert, although a check had failed
canary:
  annotations: {coalmine.dev/git-path: apps/podinfo, coalmine.dev/git-secret: deploy-repo}
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 50
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
timeline:
  - {at: 0s, deploy: v2}
  - {at: 3m30s, pods: {primary: lost}}
  - {at: 10m, pods: {primary: up}}
until: 20m
metrics: {request-success-rate: [96, 100]}
expect:
  phase: Succeeded
  states: [{at: 9m, phase: Failed}]
  never: {event: Asking for a revert of podinfo.test in Git}
