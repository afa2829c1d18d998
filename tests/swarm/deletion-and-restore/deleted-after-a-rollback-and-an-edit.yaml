life: v1
title: the rejected version of an earlier target gets no traffic, even if the note has missed the rollback
world: {startup: 8s}
until: 6m
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: 50}}
  - {at: 104s, fail: update Deployment/podinfo-primary, for: 3s}
  - {at: 107s, edit: {targetRef: {name: other}}}
  - {at: 108s, delete: true}
expect: {serving: 2, primaryPods: 2}
