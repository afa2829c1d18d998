swarm: v1
seed: 387
canary:
  step: 50
  max: 50
  replicas: 3
  hooks: 2
world:
  operators: 2
  latency: 133ms
  faulty: 193000ms
faults:
  conflict: 4
  server_error: 27
  cut_before: 2
  late_answer: 30
  watch_break: 246
timeline:
- {at: 137000ms, do: bad-release}
- {at: 284000ms, do: release}
processes:
- {request: 53, end: before}
