swarm: v1
seed: 5486
world:
  faulty: 375000ms
faults:
  first_request: 2147483647
timeline:
- {at: 142596ms, do: bad-release}
- {at: 159515ms, do: pause}
- {at: 176409ms, do: clock, value: 1273000}
- {at: 255863ms, do: unready, value: 0}
