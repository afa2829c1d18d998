# A tool that removes the field leaves the API server's default, which is 1.
life: v1
title: removing replicas from the manifest takes no pod from either side
world: {replicas: 8}
timeline:
  - {at: 30s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: null}}}
  - {at: 55s, deploy: v2}
until: 10m
expect:
  promoted: v2
  primaryPods: 8
  event: 'For one pod, give the Canary the annotation coalmine.dev/replicas: "1"'
  states: [{at: 75s, canaryPods: 8}]
