life: v1
title: a release waits for its window across a restart
timeline: # a life begins on Thursday at 01:00 in Berlin
  - {at: 35s, deploy: v2}
  - {at: 10m, restart: true}
expect:
  states: [{at: 29m50s, phase: Waiting, canaryPods: 0}, {at: 31m30s, phase: Succeeded, promoted: v2}]
  event: waits for its window on Thu 01:30 Europe/Berlin
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/window: "Thu 1-1:01, 1:30-2 Europe/Berlin"}}
