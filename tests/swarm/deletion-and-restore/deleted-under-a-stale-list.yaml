# The first list of a new leader was older than the target: what it did not show was taken for deleted, and a deleted
# Canary left its target without pods.
swarm: v1
seed: 6539
canary:
  revert: true
  hooks: 135
world:
  operators: 2
  pod_start: 17000ms
  faulty: 119000ms
faults:
  conflict: 72
  server_error: 18
  cut_before: 38
  stale_list: 65
  first_request: 25
  last_request: 94
timeline:
- {at: 93310ms, do: delete}
processes:
- {request: 60, end: after}
