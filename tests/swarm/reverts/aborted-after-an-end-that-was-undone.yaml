# The answers to two ends are lost. The note of the first must not be used to repeat the second, or the aborted version starts again.
swarm: v1
seed: 46041797
canary:
  strategy: ab
  replicas: 2
  threshold: 1
  hooks: 72
world:
  operators: 2
  latency: 23ms
  pod_start: 12000ms
  faulty: 303000ms
  command: abort
  command_request: 293
faults:
  throttle: 7
  cut_before: 21
  cut_after: 41
  late_answer: 29
  late_max: 120000ms
  first_request: 1
  last_request: 221
timeline:
- {at: 27650ms, do: release}
- {at: 107901ms, do: clock, value: 4151000}
- {at: 118990ms, do: bad-release}
- {at: 219489ms, do: unready, value: 0}
- {at: 234204ms, do: release}
- {at: 278993ms, do: ready}
processes:
- {request: 5, end: deposed}
