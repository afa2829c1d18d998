# The tick that finishes the promote has no Event of its own. The command must stay until the earlier ones are sent.
swarm: v1
seed: 40093468
canary:
  step: 30
  max: 30
  configs: true
  hooks: 144
world:
  pod_start: 11000ms
  faulty: 204000ms
  command: promote
  command_request: 96
faults:
  throttle: 45
  server_error: 31
  cut_before: 58
  cut_after: 17
  late_answer: 10
  stale_list: 75
  silence: 9
  first_request: 8
  last_request: 105
timeline:
- {at: 49199ms, do: config}
