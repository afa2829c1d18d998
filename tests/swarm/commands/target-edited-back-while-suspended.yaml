# The status is still that of the other target, so the first one's primary has not been changed.
swarm: v1
seed: 9100003
world:
  faulty: 124000ms
faults:
  first_request: 2147483647
timeline:
- {at: 59927ms, do: edit-target, value: 1}
- {at: 96319ms, do: suspend}
- {at: 100991ms, do: edit-target, value: 0}
