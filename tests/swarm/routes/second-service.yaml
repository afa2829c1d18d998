# Another Service selects the pods that the Canary would scale to zero.
life: v1
title: the takeover waits until that Service selects the primary
timeline:
  - {at: 5m, apply: {apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: podinfo-primary}}}}
expect: {phase: Initialized, event: Service admin, states: [{at: 4m, canaryPods: 2}]}
--- {apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: podinfo}, ports: [{port: 81}]}}
