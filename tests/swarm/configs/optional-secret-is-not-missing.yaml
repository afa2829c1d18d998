life: v1
title: a version is released without its optional Secret
timeline:
  - {at: 55s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db, optional: true}}]}]}}}}}
until: 10m
expect: {promoted: v2, never: {event: lacks}}
