swarm: v1
seed: 324
canary:
  provider: traefik
  step: 30
  max: 30
  hooks: 112
world:
  pod_start: 13000ms
  faulty: 196000ms
faults:
  server_error: 56
  cut_after: 34
  first_request: 7
  last_request: 59
timeline:
- {at: 46449ms, do: release}
