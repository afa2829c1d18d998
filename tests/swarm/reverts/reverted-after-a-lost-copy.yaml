# The copy to the primary was made and its answer lost, then the release was reverted: it was cancelled, and went on as the primary.
swarm: v1
seed: 71571
canary:
  strategy: blue-green
  iterations: 2
  hooks: 58
world:
  operators: 2
  latency: 46ms
  faulty: 304000ms
faults:
  cut_after: 42
  late_answer: 12
  late_max: 120000ms
  hook_error: 111
  first_request: 3
  last_request: 184
timeline:
- {at: 101476ms, do: release}
- {at: 140000ms, do: revert}
- {at: 178966ms, do: release}
- {at: 234000ms, do: revert}
processes:
- {request: 20, end: after}
- {request: 59, end: deposed}
- {request: 2, end: before}
