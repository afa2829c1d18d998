# The operator does not give all users back to the canary.
life: v1
title: a person sends everybody to the primary during the watch
canary: {analysis: {interval: 1m}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 12m30s, routes: {primary: 100, canary: 0}}
until: 1h
expect: {states: [{at: 13m30s, canaryWeight: {below: 100}}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: "10m"}}
