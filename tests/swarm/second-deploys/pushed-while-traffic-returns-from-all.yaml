swarm: v1
seed: 20011751
canary:
  step: 40
  promotion_step: 50
  hooks: 91
world:
  pod_start: 16000ms
  faulty: 1000ms
faults:
  conflict: 47
  throttle: 23
  server_error: 12
  cut_after: 38
  late_answer: 8
  late_max: 120000ms
  read_error: 96
  first_request: 28
  last_request: 83
timeline:
- {at: 14275ms, do: release}
- {at: 131798ms, do: unready, value: 0}
- {at: 146350ms, do: release}
