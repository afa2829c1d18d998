# The end of a rollback was stored, the process died before it was told. The next one scaled the canary up again, asked
# the rollback hook, which said no by now, and left the pods up.
swarm: v1
seed: 104745
canary:
  strategy: ab
  replicas: 2
  hooks: 215
world:
  latency: 137ms
  pod_start: 17000ms
  faulty: 102000ms
faults:
  conflict: 61
  throttle: 21
  watch_break: 277
  hook_error: 126
  first_request: 2
  last_request: 53
timeline:
- {at: 4972ms, do: release}
- {at: 36085ms, do: bad-release}
- {at: 66891ms, do: call-back}
processes:
- {request: 50, end: after}
- {request: 55, end: after}
