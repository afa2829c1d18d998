# Deleted in its first minute, and seen after the primary had been collected: as if there had been none, and the target at 0 by itself.
swarm: v1
seed: 9128
world:
  operators: 2
  latency: 90ms
  faulty: 1000ms
faults:
  throttle: 13
  server_error: 58
  cut_after: 21
  watch_break: 128
  silence: 59
  read_error: 161
  first_request: 1
  last_request: 50
timeline:
- {at: 35258ms, do: delete}
