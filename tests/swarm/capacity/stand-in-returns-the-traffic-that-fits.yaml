# The primary falls in its promotion, and a deploy follows. One of its three pods is back, and takes a third of the traffic.
swarm: v1
canary: {provider: "gatewayapi:v1", replicas: 3, step: 30, max: 30}
world: {latency: 150ms, pod_start: 20s, faulty: 160s}
faults: {conflict: 1, last_request: 1}
timeline:
- {at: 56s, do: release}
- {at: 100395ms, do: unready, value: 0}
- {at: 114s, do: bad-release}
