# A revert cancelled the rollout; a release in the same seconds was recorded as what had been cancelled, and never started.
swarm: v1
seed: 103586
canary:
  revert: true
world:
  latency: 194ms
  faulty: 1000ms
faults:
  conflict: 62
  throttle: 48
  cut_after: 53
  first_request: 10
  last_request: 11
timeline:
- {at: 39561ms, do: release}
- {at: 71000ms, do: revert}
- {at: 74763ms, do: release}
processes:
- {request: 19, end: before}
