# One commit moves the port in the Deployment and the Canary, and that version fails.
life: v1
title: the primary keeps its port
canary: {service: {targetPort: 8080}}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 55s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{name: web, containerPort: 9090}]}]}}}}}
  - {at: 55s, edit: {service: {targetPort: 9090}}}
expect: {phase: Failed, promoted: v1, event: keep targetPort 8080}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{name: web, containerPort: 8080}]}]}}}}
