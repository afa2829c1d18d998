# A new process starts no release for a Canary that is being deleted, even if its first list is stale.
swarm: v1
seed: 910504
canary:
  step: 30
  max: 30
  revert: true
  alerts: true
  hooks: 209
world:
  latency: 175ms
  pod_start: 12000ms
  faulty: 311000ms
faults:
  late_answer: 20
  stale_list: 65
  watch_break: 239
  silence: 61
  read_error: 90
  hook_late: 93
  first_request: 1
  last_request: 115
timeline:
- {at: 139759ms, do: delete}
- {at: 172383ms, do: bad-release}
processes:
- {request: 57, end: before}
- {request: 13, end: after}
- {request: 57, end: before}
