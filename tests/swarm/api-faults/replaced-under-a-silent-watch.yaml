# The Canary is deleted with its objects, and only the watch of Services tells. No Service may be made for the primary that is gone.
swarm: v1
seed: 40020157
canary:
  provider: contour
  autoscaler: true
  hooks: 55
world:
  pod_start: 19000ms
  faulty: 1000ms
faults:
  server_error: 18
  cut_after: 33
  silence: 72
  first_request: 28
  last_request: 54
timeline:
- {at: 53869ms, do: release}
- {at: 147289ms, do: replace}
processes:
- {request: 52, end: before}
