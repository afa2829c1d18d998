# The process dies before the post-rollout hook hears of the rollback, and the target is edited before the next one leads.
swarm: v1
seed: 46645743
canary:
  provider: contour
  revert: true
  hooks: 101
world:
  operators: 2
  latency: 28ms
  pod_start: 10000ms
  faulty: 1000ms
  command: abort
  command_request: 130
faults:
  conflict: 11
  throttle: 3
  cut_before: 35
  cut_after: 35
  late_effect: 17
  late_answer: 14
  first_request: 22
  last_request: 154
timeline:
- {at: 26890ms, do: bad-release}
- {at: 85628ms, do: release}
- {at: 192322ms, do: edit-target, value: 1}
- {at: 252205ms, do: edit-target, value: 0}
processes:
- {request: 54, end: after}
- {request: 56, end: before}
- {request: 37, end: after}
