# The command has waited a minute when it is refused. It must still stay until that answer is sent.
swarm: v1
seed: 46069841
world:
  latency: 189ms
  pod_start: 13000ms
  faulty: 245000ms
faults:
  conflict: 65
  throttle: 38
  server_error: 51
  cut_before: 19
  cut_after: 6
  late_answer: 11
  watch_break: 103
  silence: 70
  late_max: 120000ms
  first_request: 7
  last_request: 75
timeline:
- {at: 82437ms, do: promote}
processes:
- {request: 10, end: before}
