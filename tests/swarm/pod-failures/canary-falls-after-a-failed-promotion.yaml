# Users go back to the primary. The canary is not scaled down, because the promotion has failed.
# The clock jumps before the first new pod is ready, because that pod would move the deadline.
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
- {at: 108861ms, do: clock, value: 615000}
- {at: 175629ms, do: unready, value: 1}
