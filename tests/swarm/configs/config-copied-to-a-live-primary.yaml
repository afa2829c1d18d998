# The first list of a new leader lacked a primary that served: its config was written over with one that nobody had analysed.
swarm: v1
seed: 57126
canary:
  replicas: 3
  configs: true
  hooks: 224
world:
  operators: 2
  latency: 96ms
  pod_start: 18000ms
  faulty: 168000ms
faults:
  conflict: 18
  server_error: 49
  stale_list: 69
  first_request: 3
  last_request: 89
timeline:
- {at: 151194ms, do: bad-config}
processes:
- {request: 20, end: after}
- {request: 41, end: deposed}
- {request: 9, end: deposed}
