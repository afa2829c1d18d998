# Both annotations of the route with session cookies, through lost writes, a crash and a rollback.
swarm: v1
seed: 7
canary:
  provider: gatewayapi:v1
  affinity: true
  filters: true
  testers: true
world:
  faulty: 200000ms
faults:
  cut_after: 50
  conflict: 50
timeline:
- {at: 30000ms, do: release}
- {at: 150000ms, do: bad-release}
processes:
- {request: 60, end: after}
