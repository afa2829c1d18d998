# The note of an end that had been told could not be cleared. The next process found it during the next rollout and took
# its memory for its own: confirm-promotion was not asked, as it had been in the rollout before.
swarm: v1
seed: 118109
canary:
  strategy: blue-green
  provider: gatewayapi:v1
  alerts: true
  hooks: 31
world:
  faulty: 228000ms
faults:
  conflict: 41
  server_error: 4
  cut_after: 56
  stale_list: 82
  watch_break: 127
  first_request: 4
  last_request: 76
timeline:
- {at: 7692ms, do: release}
- {at: 107770ms, do: release}
processes:
- {request: 51, end: before}
- {request: 48, end: after}
