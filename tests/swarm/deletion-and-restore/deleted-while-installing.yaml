swarm: v1
seed: 321
canary:
  revert: true
world:
  faulty: 1000ms
faults:
  throttle: 18
  cut_before: 36
  late_answer: 20
  late_max: 120000ms
  first_request: 7
  last_request: 7
timeline:
- {at: 35436ms, do: delete}
