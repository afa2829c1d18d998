# With many reads refused, the target of a deleted Canary was given up after two minutes, and stayed without pods.
swarm: v1
seed: 9128
world:
  operators: 2
  latency: 90ms
  faulty: 170000ms
faults:
  throttle: 13
  cut_after: 21
  watch_break: 128
  read_error: 161
  first_request: 1
  last_request: 149
timeline:
- {at: 35258ms, do: delete}
