# Users go back to the primary. The canary is not scaled down, because the promotion has failed.
swarm: v1
seed: 46369692
canary:
  daemonset: true
world:
  pod_start: 17000ms
  faulty: 340000ms
faults:
  first_request: 2147483647
timeline:
- {at: 51899ms, do: release}
- {at: 118861ms, do: clock, value: 615000}
- {at: 175629ms, do: unready, value: 1}
