# In place, a command is removed without waiting for an Event whose request hangs.
swarm: v1
seed: 83604511
canary:
  provider: kubernetes
  step: 30
  max: 30
  by_pods: true
  in_place: true
world:
  latency: 180ms
  faulty: 118000ms
  command: abort
  command_request: 32
faults:
  conflict: 62
  throttle: 27
  server_error: 60
  cut_before: 23
  silence: 70
  first_request: 3
  last_request: 47
timeline:
- {at: 32730ms, do: release}
processes:
- {request: 12, end: after}
- {request: 6, end: before}
