# The save of a step was lost, and the checks after it failed: the status kept saying 0 % while the routes sent 20 %.
swarm: v1
seed: 57488
canary:
  provider: gatewayapi:v1
  hooks: 15
world:
  operators: 2
  latency: 152ms
  faulty: 1000ms
faults:
  conflict: 15
  throttle: 24
  server_error: 37
  cut_after: 7
  late_answer: 7
  stale_list: 87
  silence: 38
  first_request: 33
  last_request: 76
timeline:
- {at: 103329ms, do: bad-release}
- {at: 207969ms, do: open-gates}
processes:
- {request: 32, end: deposed}
- {request: 46, end: after}
- {request: 60, end: after}
