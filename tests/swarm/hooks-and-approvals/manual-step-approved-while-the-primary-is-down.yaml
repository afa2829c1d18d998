# The canary serves in place of the primary, and has not had the checks of all its steps yet.
life: v1
title: an approval counts for a canary that has skipped its manual step
canary: {analysis: {interval: 20s, maxWeight: 30, stepWeight: 10}}
timeline:
  - {at: 70s, deploy: v2}
  - {at: 195s, pods: {primary: down}}
  - {at: 12m, command: approve}
until: 30m
expect: {promoted: v2, event: is approved by a person}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 10=manual}}
