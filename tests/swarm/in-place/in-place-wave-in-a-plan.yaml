# A promote in the first step starts a wave. From seed 13000055.
swarm: v1
seed: 13000055
canary:
  provider: kubernetes
  replicas: 4
  by_pods: true
  in_place: true
faults:
  first_request: 2147483647
timeline:
- {at: 123291ms, do: release}
- {at: 134090ms, do: promote}
