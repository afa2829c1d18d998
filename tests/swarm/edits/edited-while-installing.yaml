# The target was edited before the status said Initialized: the Services left the old primary before the next one was made.
swarm: v1
seed: 21
world:
  faulty: 72000ms
faults:
  late_answer: 30
  late_max: 120000ms
  first_request: 17
  last_request: 17
timeline:
- {at: 37164ms, do: edit-target, value: 1}
