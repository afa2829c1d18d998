swarm: v1
seed: 20017760
canary:
  affinity: true
  alerts: true
  hooks: 102
world:
  operators: 2
  latency: 69ms
  faulty: 1000ms
faults:
  conflict: 40
  throttle: 35
  server_error: 45
  late_answer: 6
  watch_break: 188
  silence: 79
  first_request: 2
  last_request: 182
timeline:
- {at: 27309ms, do: bad-release}
- {at: 86000ms, do: revert}
- {at: 123071ms, do: release}
- {at: 132675ms, do: unready, value: 0}
- {at: 188805ms, do: ready}
