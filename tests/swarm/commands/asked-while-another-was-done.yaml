swarm: v1
seed: 102004
canary:
  provider: gatewayapi:v1
  configs: true
  revert: true
world:
  latency: 133ms
  faulty: 1000ms
faults:
  throttle: 6
  server_error: 59
  first_request: 25
  last_request: 67
timeline:
- {at: 31956ms, do: unready, value: 0}
- {at: 49568ms, do: config}
- {at: 90916ms, do: ready}
- {at: 150362ms, do: pause}
- {at: 152576ms, do: resume}
