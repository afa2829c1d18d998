# Memory runs out at 30 % of the traffic: all pods of the canary die and do not come back. Flagger leaves their users there until
# progressDeadlineSeconds is over, beside a primary that is well.
title: "users-follow-pods: users do not wait for pods that are gone"
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
world: {replicas: 3}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 3m10s, pods: {canary: down}}
limit: 1h
expect: {phase: Failed, promoted: v1}
runs:
  - profile: flagger-1.44
    expect: {outage: 10m50s}
  - profile: default
    expect:
      outage: 500ms
      events: [Routing all traffic to primary, /Canary failed/]
