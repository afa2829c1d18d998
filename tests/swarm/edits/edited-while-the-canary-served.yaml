# After a failed promotion the canary served alone; another provider, named then, sent all users to the broken primary.
swarm: v1
seed: 49607
canary:
  daemonset: true
world:
  pod_start: 20000ms
faults:
  first_request: 2147483647
timeline:
- {at: 14976ms, do: release}
- {at: 23419ms, do: edit-provider, value: 1}
- {at: 85082ms, do: clock, value: 3499000}
- {at: 121362ms, do: release}
