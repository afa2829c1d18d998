life: v1
title: the primary makes room for the target after two minutes under a full quota
timeline:
  - {at: 4m, quota: 2}
  - {at: 5m, delete: true}
expect: {primaryPods: 0, serving: 2, states: [{at: 410s, primaryPods: 2, serving: 2}, {at: 8m, primaryPods: 0, serving: 2}]}
