# The answer to the scale-up is lost, and the watch is silent. The abort must still remove the pods.
swarm: v1
seed: 46352519
canary:
  strategy: blue-green
  provider: kubernetes
  configs: true
  renamed: true
  hooks: 7
world:
  operators: 2
  latency: 50ms
  faulty: 242000ms
  command: abort
  command_request: 139
faults:
  conflict: 29
  throttle: 36
  cut_before: 21
  cut_after: 31
  late_effect: 11
  watch_break: 274
  silence: 45
  first_request: 1
  last_request: 143
timeline:
- {at: 20306ms, do: bad-config}
processes:
- {request: 35, end: before}
