# The primary was made, but the status did not say so yet. The next leader, who had never seen the primary, left the target
# without pods.
swarm: v1
seed: 12339
world:
  operators: 2
  faulty: 1000ms
faults:
  silence: 44
  first_request: 11
  last_request: 49
timeline:
- {at: 108502ms, do: delete}
processes:
- {request: 57, end: deposed}
