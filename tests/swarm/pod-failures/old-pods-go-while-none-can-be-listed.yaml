# A rolling update removed the last version's pods while pods could not be listed, and that counted as a crash.
swarm: v1
seed: 700424
canary:
  provider: kubernetes
  replicas: 5
  threshold: 1
  revert: true
  by_pods: true
  no_surge: true
  watch: true
  hooks: 200
world:
  operators: 2
  latency: 24ms
  pod_start: 17000ms
  faulty: 366000ms
faults:
  server_error: 56
  cut_before: 47
  late_effect: 24
  late_answer: 4
  watch_break: 282
  silence: 10
  read_error: 65
  hook_late: 78
  metric_error: 44
  first_request: 5
  last_request: 357
timeline:
- {at: 57497ms, do: release}
- {at: 165614ms, do: release}
- {at: 287526ms, do: release}
