# The new primary took the replicas of the target, which had only the pods of a step.
swarm: v1
seed: 920481
canary:
  provider: kubernetes
  replicas: 2
  step: 30
  max: 30
  by_pods: true
  no_surge: true
faults:
  first_request: 2147483647
timeline:
- {at: 53545ms, do: bad-release}
- {at: 69260ms, do: replace}
- {at: 140340ms, do: release}
