# The process dies before it announces the end. The next one repeats the end for the old target, although the edit now counts.
swarm: v1
seed: 46304515
canary:
  provider: gatewayapi:v1
  step: 50
world:
  faulty: 60000ms
faults:
  first_request: 2147483647
timeline:
- {at: 11745ms, do: release}
- {at: 38460ms, do: edit-target, value: 1}
- {at: 52975ms, do: bad-release}
processes:
- {request: 2, end: after}
- {request: 58, end: after}
