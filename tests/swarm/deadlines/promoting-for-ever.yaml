# The promotion ends, and users leave the canary.
life: v1
title: one of ten pods of the primary is lost while the canary has all users
canary: {analysis: {interval: 1m}}
world: {replicas: 10}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 18m30s, pods: {primary: 9}}
until: 24h
expect: {canaryWeight: 0}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: "10m"}}
