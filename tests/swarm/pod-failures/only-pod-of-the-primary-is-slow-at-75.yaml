life: v1
title: the takeover waits for the primary's only pod, although 75% of one pod is none
canary: {analysis: {primaryReadyThreshold: 75}}
world: {replicas: 1, startup: 40s}
until: 3m
expect: {phase: Initialized, outage: 0s}
