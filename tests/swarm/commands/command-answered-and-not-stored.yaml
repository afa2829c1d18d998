swarm: v1
seed: 20024081
canary:
  configs: true
  alerts: true
world:
  latency: 115ms
  pod_start: 14000ms
  faulty: 142000ms
  command: abort
  command_request: 91
faults:
  cut_before: 45
  cut_after: 48
  late_answer: 25
  late_max: 120000ms
  read_error: 45
  first_request: 49
  last_request: 100
timeline:
- {at: 56598ms, do: release}
- {at: 99033ms, do: bad-release}
processes:
- {request: 37, end: after}
