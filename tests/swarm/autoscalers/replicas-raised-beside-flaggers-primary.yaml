life: v1
title: a primary that Flagger has made waits for one promotion
operator: {profile: flagger-1.44}
timeline:
  - {at: 2m, restart: {profile: default}}
  - {at: 5m, scale: 8}
expect: {primaryPods: 2, event: replicas 8 of Deployment podinfo will reach}
