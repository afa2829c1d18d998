life: v1
title: a release goes on when its missing Secret appears
timeline:
  - {at: 50s, pods: {canary: down}}
  - {at: 55s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 3m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, type: Opaque, data: {password: b2xk}}}
  - {at: 3m5s, pods: {canary: up}}
until: 10m
expect: {phase: Succeeded, promoted: v2, inSync: Promoted, never: {event: Replacing the pods}}
