# In mid-rollout somebody writes a time-out that the mesh refuses. Then the release fails.
life: v1
title: a bad release loses its users though the mesh refuses a part of the route
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, edit: {service: {timeout: 15 s}}}
  - {at: 85s, fail: update VirtualService, holds: 15 s, status: 422}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 1h
expect: {canaryWeight: 0, promoted: v1}
