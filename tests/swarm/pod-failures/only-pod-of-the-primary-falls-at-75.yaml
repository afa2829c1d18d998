life: v1
title: traffic leaves a primary whose only pod fails, although 75% of one pod is none
canary: {analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10, primaryReadyThreshold: 75}}
world: {replicas: 1, startup: 5s}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 370s, pods: {primary: down}}
  - {at: 700s, pods: {primary: up}}
until: 15m
expect: {outage: {below: 70s}}
