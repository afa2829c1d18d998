# The operator raises the minimum of the primary's autoscaler for the users who return. It must put it back afterwards.
swarm: v1
seed: 21038914
canary:
  autoscaler: true
timeline:
- {at: 55456ms, do: release}
- {at: 77986ms, do: scale, value: 2}
