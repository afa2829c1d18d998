swarm: v1
seed: 10808
canary:
  provider: contour
  threshold: 1
  hooks: 165
world:
  faulty: 97000ms
faults:
  conflict: 74
  throttle: 29
  stale_list: 40
  watch_break: 247
  first_request: 7
  last_request: 62
timeline:
- {at: 18779ms, do: bad-release}
processes:
- {request: 27, end: after}
- {request: 52, end: after}
