swarm: v1
seed: 47307
canary:
  strategy: blue-green
  replicas: 3
  iterations: 3
  hooks: 44
world:
  operators: 2
  latency: 116ms
  pod_start: 5000ms
  faulty: 256000ms
faults:
  conflict: 75
  server_error: 34
  late_answer: 27
  watch_break: 279
  late_max: 120000ms
  first_request: 20
  last_request: 213
timeline:
- {at: 41247ms, do: release}
- {at: 161185ms, do: bad-release}
- {at: 182702ms, do: abort}
