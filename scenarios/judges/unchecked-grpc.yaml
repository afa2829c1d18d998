# Contour counts a failed gRPC call as a success, and no other check would see it.
title: a gRPC service without a check for errors releases only in an emergency
canary:
  provider: contour
  service: {port: 80, appProtocol: grpc}
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 25
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
metrics: {request-success-rate: 100}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 10m, pods: {primary: down}}
until: 15m
runs:
  - profile: flagger-1.44
    expect: {phase: Succeeded}
  - profile: default
    expect: {states: [{at: 9m, phase: Waiting}], phase: Progressing, canaryWeight: 100}
