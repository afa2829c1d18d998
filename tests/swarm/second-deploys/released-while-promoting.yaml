swarm: v1
seed: 1532
canary:
  step: 30
  max: 30
  configs: true
  hooks: 245
world:
  pod_start: 10000ms
  faulty: 1000ms
faults:
  cut_after: 20
  hook_late: 54
  metric_error: 30
  first_request: 37
  last_request: 37
timeline:
- {at: 11492ms, do: config}
- {at: 84655ms, do: release}
