# The leader's requests hang after the deletion until it loses its Lease. The other process leads more than two minutes later.
swarm: v1
seed: 43024176
canary:
  strategy: blue-green
  provider: kubernetes
  daemonset: true
  configs: true
world:
  operators: 2
  latency: 173ms
  faulty: 236000ms
faults:
  conflict: 76
  throttle: 43
  cut_before: 30
  late_answer: 19
  watch_break: 176
  silence: 21
  late_max: 120000ms
  first_request: 10
  last_request: 127
timeline:
- {at: 79492ms, do: delete}
