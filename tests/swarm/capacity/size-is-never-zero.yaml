life: v1
title: a primary at zero stays there after a restart, and a lost one gets its last size
world: {replicas: 4}
until: 600s
expect: {states: [{at: 390s, primaryPods: 0}], primaryPods: 4}
timeline:
- {at: 100s, scale: {primary: 0}}
- {at: 200s, restart: true}
- {at: 400s, delete: Deployment/podinfo-primary}
