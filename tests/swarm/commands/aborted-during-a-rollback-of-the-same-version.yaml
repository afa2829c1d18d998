# The target is reverted while the release is stored, so it equals the primary. An abort must not turn its rollback into a promotion.
swarm: v1
seed: 53045536
canary:
  provider: traefik
  revert: true
  hooks: 41
world:
  operators: 2
  latency: 164ms
  pod_start: 9000ms
  faulty: 1000ms
  command: abort
  command_request: 203
faults:
  conflict: 5
  throttle: 20
  cut_before: 58
  stale_list: 38
  watch_break: 149
  silence: 52
  first_request: 15
  last_request: 204
timeline:
- {at: 5798ms, do: bad-release}
- {at: 38375ms, do: edit-threshold, value: 1}
- {at: 51000ms, do: revert}
- {at: 69329ms, do: pause}
- {at: 108087ms, do: resume}
- {at: 143788ms, do: release}
- {at: 156000ms, do: revert}
- {at: 292621ms, do: ready}
