# The canary was scaled up, the status was not stored, and the release was taken back: the pods stayed up for ever.
swarm: v1
seed: 119006
canary:
  strategy: blue-green
world:
  faulty: 1000ms
faults:
  cut_before: 49
  first_request: 47
  last_request: 70
timeline:
- {at: 23171ms, do: release}
- {at: 124927ms, do: release}
- {at: 135000ms, do: revert}
