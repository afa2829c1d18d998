# The promotion is not stored, and an edited config restarts the analysis. Then the primary loses its pods, half way through its update.
life: v1
title: users leave a primary that falls while it replaces its pods
canary: {provider: contour, analysis: {threshold: 1, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 3, startup: 9s}
timeline:
  - {at: 33s, deploy: v2}
  - {at: 63s, fail: update Canary, times: 2}
  - {at: 71s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 81s, pods: {primary: down}}
expect: {outage: {below: 11s}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
