# In place, a command stays in its annotation while the server puts its Events off.
swarm: v1
seed: 83600651
canary:
  provider: kubernetes
  replicas: 4
  by_pods: true
  in_place: true
world:
  faulty: 132000ms
faults:
  conflict: 38
  throttle: 43
  cut_before: 28
  late_answer: 20
  late_max: 120000ms
  first_request: 26
  last_request: 93
timeline:
- {at: 36954ms, do: release}
- {at: 75101ms, do: retry}
processes:
- {request: 41, end: before}
