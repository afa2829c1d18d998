life: v1
title: a Secret that is deleted and made again starts no release
timeline:
  - {at: 1m, delete: Secret/db}
  - {at: 2m, restart: true}
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, type: Opaque, data: {password: b2xk}}}
until: 10m
expect: {phase: Initialized, starts: 4, never: {event: db}, states: [{at: 4m, inSync: Promoted}]}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, type: Opaque, data: {password: b2xk}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
