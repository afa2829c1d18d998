# The leader fell within a second of the deletion, before it had brought the target back: the next one has to.
swarm: v1
seed: 245
world:
  operators: 2
faults:
  first_request: 2147483647
timeline:
- {at: 98747ms, do: delete}
processes:
- {request: 49, end: deposed}
