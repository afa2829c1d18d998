# The save of a resume fails, and then the analysis restarts. The resume is not about a release, so it still counts.
swarm: v1
seed: 46495681
canary:
  revert: true
  hooks: 112
world:
  operators: 2
  faulty: 1000ms
faults:
  conflict: 42
  cut_before: 7
  cut_after: 3
  late_effect: 28
  stale_list: 64
  watch_break: 82
  silence: 80
  first_request: 4
  last_request: 125
timeline:
- {at: 34405ms, do: release}
- {at: 62853ms, do: abort}
- {at: 88249ms, do: edit-provider, value: 1}
- {at: 102033ms, do: edit-provider, value: 0}
- {at: 108039ms, do: pause}
- {at: 155048ms, do: resume}
- {at: 170442ms, do: release}
