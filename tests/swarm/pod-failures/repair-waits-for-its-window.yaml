# A fix for an app that is down does not wait until Monday.
life: v1
title: production is down outside the window, and a fix is pushed
canary: {analysis: {interval: 1m}}
timeline:
  - {at: 1h, pods: {primary: down}}
  - {at: 1h1m, deploy: v2}
until: 3h
expect: {outage: {below: 30m}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/window: "Mon 9-16"}}
