life: v1
title: a primary that was scaled up comes back with all its pods, although some never were ready
world: {replicas: 4}
until: 600s
expect: {primaryPods: 8}
timeline:
- {at: 100s, pods: {primary: 3}}
- {at: 110s, scale: {primary: 8}}
- {at: 200s, away: 60s}
- {at: 211s, delete: Deployment/podinfo-primary}
- {at: 212s, pods: {primary: up}}
