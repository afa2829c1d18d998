# Provider kubernetes never sends users to the canary, so the status must not say 100.
swarm: v1
seed: 50125782
canary:
  strategy: blue-green
  provider: kubernetes
  daemonset: true
  skip: true
  hooks: 226
world:
  pod_start: 5000ms
faults:
  hook_error: 102
  first_request: 2147483647
timeline:
- {at: 20397ms, do: release}
- {at: 38208ms, do: clock, value: 6450000}
- {at: 112406ms, do: release}
- {at: 118000ms, do: revert}
processes:
- {request: 4, end: before}
