life: v1
title: a deletion that no operator saw is finished when one starts
world: {startup: 40s, replicas: 3}
timeline:
  - {at: 4m, away: 10m}
  - {at: 5m, delete: true}
expect: {primaryPods: 0, canaryPods: 3, serving: 3, states: [{at: 13m, serving: 3, canaryPods: 0}, {at: 870s, serving: 3, primaryPods: 3}]}
