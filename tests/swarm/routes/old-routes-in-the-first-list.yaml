# A new process lists the routes of the last rollout. Their weight must not get into the status.
swarm: v1
seed: 54048243
canary:
  provider: traefik
  replicas: 2
  step: 40
  configs: true
world:
  latency: 188ms
  pod_start: 5000ms
  faulty: 100000ms
faults:
  cut_before: 54
  late_answer: 1
  stale_list: 62
  watch_break: 200
  first_request: 21
  last_request: 149
timeline:
- {at: 22366ms, do: release}
processes:
- {request: 17, end: after}
- {request: 60, end: after}
- {request: 55, end: after}
