life: v1
title: with a ready threshold of 0, blue/green promotes a canary that stands by unready
canary: {analysis: {interval: 1m, canaryReadyThreshold: 0, iterations: 3}}
world: {replicas: 1}
rules: [] # the team has asked for a promotion without a ready pod
timeline:
  - {at: 280s, deploy: v2}
  - {at: 285s, pods: {canary: down}}
until: 25m
expect: {phase: Succeeded, promoted: v2}
