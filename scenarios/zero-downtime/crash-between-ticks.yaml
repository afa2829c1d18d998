title: a version that crashes between the ticks is not promoted
canary:
  provider: gatewayapi:v1
  service: {port: 80, gatewayRefs: [{name: public}]}
  analysis:
    {interval: 1m, threshold: 3, stepWeight: 20, maxWeight: 60, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
world: {replicas: 2}
metrics: {request-success-rate: 100}  # the pods count their own requests, and a dead pod counts none
timeline:
  - {at: 0s, deploy: v2}
  - {at: 1m20s, pods: {canary: restarting}}
  - {at: 1m28s, pods: {canary: up}}
  - {at: 2m30s, pods: {canary: restarting}}
  - {at: 2m50s, pods: {canary: up}}
  - {at: 3m15s, pods: {canary: restarting}}
  - {at: 3m50s, pods: {canary: up}}
expect: {phase: Failed}
