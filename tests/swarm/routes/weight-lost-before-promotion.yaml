# The save of a step was lost with its process. Routes said 20, which was the last step, and the status said 0 until the
# end of the promotion.
swarm: v1
seed: 18792
canary:
  provider: gatewayapi:v1
  max: 20
  affinity: true
  hooks: 124
world:
  operators: 2
  latency: 195ms
  pod_start: 18000ms
  faulty: 44000ms
faults:
  first_request: 2147483647
timeline:
- {at: 3031ms, do: release}
processes:
- {request: 51, end: after}
