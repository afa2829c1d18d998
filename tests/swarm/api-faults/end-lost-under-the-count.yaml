# The end of a rollout was stored, and the answer was lost. The count of checks that nobody made was stored after it, over the
# note of that end: nobody was told of it.
swarm: v1
seed: 242
canary:
  hooks: 113
world:
  faulty: 267000ms
faults:
  conflict: 68
  server_error: 39
  cut_after: 58
  watch_break: 171
  hook_late: 78
  first_request: 1
  last_request: 100000
timeline:
- {at: 44715ms, do: bad-release}
- {at: 118436ms, do: bad-release}
- {at: 135357ms, do: suspend}
- {at: 169222ms, do: unsuspend}
