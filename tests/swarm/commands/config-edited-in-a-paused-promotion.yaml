# The promotion is paused while the canary still has users. Its pods read the settings that are edited then.
life: v1
title: configs that come during a paused promotion get no users
timeline:
  - {at: 55s, deploy: v2}
  - {at: 95s, command: pause}
  - at: 3m
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}
until: 5m
expect: {phase: Promoting, canaryWeight: 0, states: [{at: 2m, canaryWeight: 40}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {color: red}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec:
  template:
    spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}
