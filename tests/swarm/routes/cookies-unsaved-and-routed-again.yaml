# The save of the cookies fails, and the same tick wants the routes once more. It must not use those cookies.
swarm: v1
seed: 50022120
canary:
  affinity: true
  hooks: 64
world:
  latency: 133ms
  faulty: 84000ms
faults:
  cut_before: 31
  cut_after: 2
  late_effect: 6
  late_answer: 14
  stale_list: 35
  silence: 44
  first_request: 20
  last_request: 61
timeline:
- {at: 26170ms, do: call-back}
- {at: 43299ms, do: release}
- {at: 51954ms, do: pause}
- {at: 58151ms, do: unready, value: 0}
