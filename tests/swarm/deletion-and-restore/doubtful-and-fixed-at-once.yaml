life: v1
title: a fix that comes with the deletion gets the traffic
canary: {analysis: {threshold: 50}}
metrics: {request-success-rate: {versions: {v2: 50}}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 179s, deploy: v3}
  - {at: 3m, delete: true}
expect: {applied: v3, primaryPods: 0, serving: 2}
