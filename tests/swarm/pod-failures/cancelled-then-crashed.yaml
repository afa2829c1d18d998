swarm: v1
seed: 905
canary:
  strategy: ab
  configs: true
world:
  faulty: 80000ms
faults:
  conflict: 36
  cut_before: 35
  cut_after: 36
  first_request: 24
  last_request: 70
timeline:
- {at: 40595ms, do: release}
- {at: 61000ms, do: revert}
processes:
- {request: 41, end: before}
