# The primary's autoscaler is copied from what the API server has, because no later tick copies it again.
swarm: v1
seed: 46388604
canary:
  autoscaler: true
  configs: true
world:
  faulty: 1000ms
faults:
  conflict: 17
  throttle: 39
  server_error: 58
  cut_before: 56
  cut_after: 41
  late_effect: 26
  stale_list: 48
  watch_break: 79
  silence: 68
  read_error: 149
  first_request: 2
  last_request: 86
timeline:
- {at: 38840ms, do: release}
- {at: 177241ms, do: abort}
- {at: 204251ms, do: release}
