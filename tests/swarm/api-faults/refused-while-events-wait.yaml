# Events are throttled when a command is refused. It stays until its answer has been sent.
swarm: v1
seed: 20868
canary:
  autoscaler: true
world:
  operators: 2
  faulty: 31000ms
faults:
  conflict: 48
  throttle: 34
  cut_after: 12
  stale_list: 25
  watch_break: 265
  silence: 35
  first_request: 15
  last_request: 48
timeline:
- {at: 21478ms, do: retry}
