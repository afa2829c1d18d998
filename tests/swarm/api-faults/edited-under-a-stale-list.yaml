# The first list of a process was old, with a provider edited since: the rollout was finished there, and the real routes kept the canary.
swarm: v1
seed: 60638
canary:
  strategy: ab
  provider: contour
  alerts: true
world:
  pod_start: 18000ms
  faulty: 85000ms
faults:
  throttle: 46
  cut_after: 27
  stale_list: 99
  first_request: 30
  last_request: 110
timeline:
- {at: 7739ms, do: edit-provider, value: 1}
- {at: 22080ms, do: release}
- {at: 31220ms, do: edit-provider, value: 0}
processes:
- {request: 47, end: after}
- {request: 33, end: before}
- {request: 42, end: before}
