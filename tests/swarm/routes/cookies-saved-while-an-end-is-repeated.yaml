# The answer to the save of Failed is lost. Later cookies must not store the status from before it.
swarm: v1
seed: 95500
canary:
  provider: gatewayapi:v1
  replicas: 3
  step: 30
  max: 30
  affinity: true
  revert: true
  hooks: 6
world:
  latency: 187ms
  pod_start: 13000ms
  faulty: 1000ms
faults:
  throttle: 36
  server_error: 40
  cut_before: 56
  cut_after: 52
  stale_list: 96
  watch_break: 249
  silence: 31
  hook_error: 118
  first_request: 4
  last_request: 158
timeline:
- {at: 9288ms, do: release}
- {at: 132077ms, do: unready, value: 0}
- {at: 135442ms, do: clock, value: 6985000}
- {at: 167877ms, do: ready}
processes:
- {request: 59, end: before}
- {request: 16, end: after}
- {request: 3, end: before}
