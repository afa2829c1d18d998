swarm: v1
seed: 3646
canary:
  configs: true
world:
  faulty: 1000ms
faults:
  server_error: 23
  watch_break: 104
  silence: 65
  first_request: 15
  last_request: 31
timeline:
- {at: 23204ms, do: replace}
- {at: 96138ms, do: release}
