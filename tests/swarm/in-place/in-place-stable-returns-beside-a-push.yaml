# The stable ReplicaSet comes back while a push gets its first pod. Both keep to maxSurge.
swarm: v1
seed: 83600282
canary:
  provider: kubernetes
  replicas: 4
  by_pods: true
  in_place: true
world:
  operators: 2
  latency: 39ms
  pod_start: 9000ms
  faulty: 1000ms
faults:
  server_error: 35
  cut_before: 14
  first_request: 177
  last_request: 199
timeline:
- {at: 40361ms, do: bad-release}
- {at: 69913ms, do: release}
- {at: 127886ms, do: release}
- {at: 133796ms, do: delete-replicaset, value: 0}
