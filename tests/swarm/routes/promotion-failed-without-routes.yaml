# Provider kubernetes, a promotion that missed its deadline: the status said that all traffic was on the canary,
# while the Service had never moved.
swarm: v1
seed: 102186
canary:
  strategy: blue-green
  provider: kubernetes
  daemonset: true
  iterations: 4
world:
  pod_start: 7000ms
faults:
  first_request: 2147483647
timeline:
- {at: 51715ms, do: release}
- {at: 129950ms, do: clock, value: 5996000}
