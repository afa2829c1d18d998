# A rollout was stored, and the request for its pods failed; then the primary lost a pod for good and the rollout was rolled back. A
# canary of which no pods are wanted counts as ready: all traffic went to it, though it had none.
swarm: v1
seed: 42966
canary:
  strategy: ab
  provider: contour
  configs: true
  hooks: 186
world:
  pod_start: 20000ms
  faulty: 1000ms
faults:
  server_error: 44
  first_request: 56
  last_request: 56
timeline:
- {at: 59057ms, do: config}
- {at: 79892ms, do: clock, value: 4909000}
- {at: 111133ms, do: release}
- {at: 121762ms, do: scale, value: 2}
