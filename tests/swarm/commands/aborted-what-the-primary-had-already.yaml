# The save of a promotion fails, and a revert releases that version again. The primary may keep it after the abort.
swarm: v1
seed: 46546736
canary:
  provider: contour
  step: 30
  max: 30
  hooks: 40
world:
  operators: 2
  pod_start: 15000ms
  faulty: 199000ms
  command: abort
  command_request: 141
faults:
  conflict: 44
  throttle: 35
  server_error: 18
  cut_after: 47
  late_answer: 21
  late_max: 120000ms
  first_request: 29
  last_request: 117
timeline:
- {at: 18422ms, do: release}
- {at: 95324ms, do: release}
- {at: 117000ms, do: revert}
