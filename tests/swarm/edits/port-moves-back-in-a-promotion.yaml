# The commit that moved the port is reverted during a pause, while the primary still gets its new pods.
life: v1
title: the Services follow the primary's pods
canary: {service: {targetPort: 8080}}
world: {startup: 8s}
timeline:
  - {at: 30s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{containerPort: 9090}]}]}}}}}
  - {at: 30s, edit: {service: {targetPort: 9090}}}
  - {at: 49s, command: promote}
  - {at: 77s, command: pause}
  - {at: 78s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 8080}]}]}}}}}
  - {at: 78s, edit: {service: {targetPort: 8080}}}
  - {at: 5m, command: resume}
expect: {phase: Succeeded, promoted: v1, states: [{at: 4m, promoted: v2}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 8080}]}]}}}}
