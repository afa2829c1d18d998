life: v1
title: people are warned when a deleted primary comes back with a rejected version
rules: []
until: 10m
expect: {promoted: v2, event: without an analysis}
timeline:
- {at: 55s, deploy: v2}
- {at: 55s, metrics: {request-success-rate: 90}}
- {at: 300s, delete: Deployment/podinfo-primary}
