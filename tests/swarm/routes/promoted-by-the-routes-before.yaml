# The first list of a new process showed the routes of the rollout before: it took them for the last step of this one,
# and promoted a release that no user had seen.
swarm: v1
seed: 57320
canary:
  step: 30
  max: 30
world:
  faulty: 184000ms
faults:
  conflict: 20
  server_error: 25
  cut_before: 38
  stale_list: 52
  first_request: 24
  last_request: 115
timeline:
- {at: 43422ms, do: release}
- {at: 81758ms, do: release}
processes:
- {request: 51, end: after}
- {request: 47, end: before}
