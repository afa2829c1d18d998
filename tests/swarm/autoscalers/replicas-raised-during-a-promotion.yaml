life: v1
title: a number that is raised during a promotion arrives after it, and only once
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 3m, deploy: v2}
  - {at: 250s, scale: 8}
  - {at: 8m, scale: {primary: 5}}
expect:
  primaryPods: 5
  event: "podinfo-primary.test goes from 4 to 8 pods, as the replicas of podinfo say"
  states: [{at: 249s, phase: Promoting}, {at: 7m, phase: Succeeded, serving: 8, canaryPods: 0}]
