# A failed promotion left all traffic on the canary. The next release wrote weight 0 and went to all users at once, though
# the primary was back.
swarm: v1
seed: 103598
canary:
  daemonset: true
world:
  pod_start: 14000ms
faults:
  first_request: 2147483647
timeline:
- {at: 163766ms, do: release}
- {at: 218704ms, do: clock, value: 6309000}
- {at: 299735ms, do: release}
