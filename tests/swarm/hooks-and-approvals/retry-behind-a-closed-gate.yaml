# A retried revision waited for confirm-rollout, and the next tick took it for a revert and cancelled it.
swarm: v1
seed: 114106
canary:
  threshold: 1
  hooks: 102
world:
  faulty: 121000ms
faults:
  hook_error: 141
  first_request: 2147483647
timeline:
- {at: 36106ms, do: release}
- {at: 41046ms, do: close-gates}
- {at: 81741ms, do: retry}
