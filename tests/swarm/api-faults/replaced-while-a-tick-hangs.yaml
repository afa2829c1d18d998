# The old Canary's tick hung, so the new one did not learn how many pods had served, and made a primary with one.
swarm: v1
seed: 920481
canary:
  provider: kubernetes
  replicas: 2
  step: 30
  max: 30
  by_pods: true
  no_surge: true
world:
  faulty: 1000ms
faults:
  conflict: 21
  throttle: 7
  server_error: 44
  cut_before: 59
  silence: 19
  first_request: 26
  last_request: 40
timeline:
- {at: 53545ms, do: bad-release}
- {at: 69260ms, do: replace}
- {at: 140340ms, do: release}
