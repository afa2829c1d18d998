# The Canary was exported while somebody had paused it, and is created from that file in a new cluster.
life: v1
title: a Canary that was copied with its annotations is installed
timeline: [{at: 5m, deploy: v2}]
until: 1h
expect:
  phase: Succeeded
  promoted: v2
  states:
    - {at: 4m, phase: Initialized}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/state: '{"v":1,"memory":64}'}}
