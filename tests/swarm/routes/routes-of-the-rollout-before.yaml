# A process died during a rollout; the first list of the next one was older than the routes, and showed the weight of the
# rollout before: the new revision was promoted at once, with no step made.
swarm: v1
seed: 28010
canary:
  step: 50
  alerts: true
  hooks: 68
world:
  faulty: 341000ms
faults:
  throttle: 44
  server_error: 17
  cut_before: 16
  cut_after: 52
  late_effect: 27
  stale_list: 14
  first_request: 25
  last_request: 101
timeline:
- {at: 30327ms, do: release}
- {at: 170829ms, do: release}
processes:
- {request: 58, end: before}
- {request: 44, end: before}
