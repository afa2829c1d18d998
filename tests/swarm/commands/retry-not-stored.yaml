# A retry that had waited for confirm-rollout began, its annotation was stored and its status was not: the next tick had
# forgotten that it was a retry, and cancelled it as reverted to the promoted revision.
swarm: v1
seed: 99070
canary:
  configs: true
  hooks: 7
world:
  pod_start: 15000ms
  faulty: 293000ms
faults:
  server_error: 46
  cut_after: 58
  hook_error: 54
  first_request: 10
  last_request: 105
timeline:
- {at: 31871ms, do: bad-config}
- {at: 188470ms, do: retry}
processes:
- {request: 42, end: after}
