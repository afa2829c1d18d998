# A revert ends the wait for approval, and the next release comes before that is stored. It must still start.
swarm: v1
seed: 40072052
canary:
  hooks: 239
world:
  latency: 47ms
  faulty: 1000ms
faults:
  throttle: 24
  server_error: 55
  cut_before: 40
  silence: 74
  hook_late: 99
  first_request: 1
  last_request: 89
timeline:
- {at: 71606ms, do: bad-release}
- {at: 76861ms, do: close-gates}
- {at: 111000ms, do: revert}
- {at: 125017ms, do: release}
processes:
- {request: 27, end: before}
- {request: 36, end: before}
