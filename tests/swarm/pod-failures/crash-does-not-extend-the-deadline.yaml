life: v1
title: a crash gives a canary that lacks a pod no new deadline
world: {replicas: 9, startup: 6s}
timeline:
- {at: 31133ms, deploy: v2}
- {at: 46790ms, pods: {canary: 8}}
- {at: 88212ms, pods: {canary: crash-one}}
