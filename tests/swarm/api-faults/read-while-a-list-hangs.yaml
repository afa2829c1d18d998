# The old primary is read while a list hangs, and is deleted before that list is made. It must not stay in the cache.
swarm: v1
seed: 41012089
canary:
  provider: gatewayapi:v1
  autoscaler: true
  alerts: true
world:
  faulty: 1000ms
faults:
  conflict: 22
  server_error: 48
  cut_after: 24
  late_answer: 14
  watch_break: 228
  silence: 46
  read_error: 13
  first_request: 11
  last_request: 92
timeline:
- {at: 13765ms, do: suspend}
- {at: 52118ms, do: unsuspend}
- {at: 167355ms, do: replace}
processes:
- {request: 27, end: before}
- {request: 55, end: after}
