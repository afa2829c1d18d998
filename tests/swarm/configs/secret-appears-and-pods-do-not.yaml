life: v1
title: a release has its whole deadline from when its Secret appears
timeline:
- {at: 29244ms, delete: Secret/db}
- {at: 33000ms, scale: {primary: 20}}
- {at: 89234ms, pods: {canary: 2}}
- {at: 371352ms, deploy: v4}
- {at: 597468ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
until: 30m
expect: {phase: Failed, states: [{at: 19m50s, phase: Progressing}, {at: 20m30s, phase: Failed}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
