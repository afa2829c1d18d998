# The primary still has its own copy of the Secret.
life: v1
title: a revert during a promotion ends although a Secret is missing
world: {replicas: 3, startup: 13s}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 102s, delete: Secret/db}
  - {at: 110s, deploy: v1}
until: 1h
expect: {phase: Succeeded, promoted: v1, serving: 3, states: [{at: 112s, promoted: v1}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
