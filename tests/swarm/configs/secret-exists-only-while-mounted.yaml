# The Secrets Store CSI driver makes the Secret when the first pod starts, and deletes it after the last.
life: v1
title: a Secret that comes and goes with the pods gets one release
metrics: {request-success-rate: {versions: {v2: 80, default: 100}}}
world: {startup: 15s}
timeline:
  - {at: 55s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 65s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, type: Opaque, data: {password: b2xk}}}
  - {at: 3m, delete: Secret/db}
until: 20m
expect: {phase: Failed, promoted: v1, inSync: Rejected, starts: 6}
