# The edit was to count after the rollout, but the Canary slept then.
swarm: v1
seed: 914
canary:
  hooks: 30
world:
  latency: 197ms
  faulty: 66000ms
faults:
  conflict: 39
  throttle: 32
  stale_list: 78
  watch_break: 246
  read_error: 97
  first_request: 4
  last_request: 55
timeline:
- {at: 4713ms, do: release}
- {at: 32631ms, do: edit-target, value: 1}
