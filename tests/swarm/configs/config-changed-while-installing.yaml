# A config changed between its checksum and its copy: the primary ran the new one and was recorded as made of the old.
swarm: v1
seed: 3277
canary:
  configs: true
world:
  operators: 2
  latency: 102ms
  faulty: 1000ms
faults:
  server_error: 36
  late_effect: 23
  late_answer: 3
  first_request: 17
  last_request: 19
timeline:
- {at: 4077ms, do: bad-config}
