# The new target is put before all users at once, and only then a rollout of the same version begins. The abort that
# follows ends in Failed, and users keep what was aborted.
swarm: v1
seed: 5200701
canary:
  provider: contour
  hooks: 147
world:
  faulty: 92000ms
  command: abort
  command_request: 60
faults:
  conflict: 80
  server_error: 60
  cut_before: 24
  hook_late: 62
  first_request: 7
  last_request: 56
timeline:
- {at: 14918ms, do: edit-target, value: 1}
- {at: 38543ms, do: edit-target, value: 0}
