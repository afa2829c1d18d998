title: users do not wait a whole interval on a side without pods
canary:
  provider: traefik
  analysis:
    {interval: 5m, threshold: 3, stepWeight: 20, maxWeight: 60, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
world: {replicas: 2}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 5m10s, pods: {canary: down}}
until: 12m
expect:
  states: [{at: 5m05s, canaryWeight: 20}, {at: 5m15s, canaryWeight: 0}]
