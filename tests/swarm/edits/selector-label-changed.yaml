# A selector cannot be changed, so the primary keeps team=red. The Canary says so.
life: v1
title: a Deployment is recreated with another value in its selector
timeline:
  - {at: 5m, delete: Deployment/web}
  - at: 5m2s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 3
        selector: {matchLabels: {app: web, team: blue}}
        template:
          metadata: {labels: {app: web, team: blue}}
          spec: {containers: [{name: web, image: "web:v2", ports: [{name: http, containerPort: 8080}]}]}
until: 15m
expect: {phase: Succeeded, promoted: v2, event: "label team=blue of Deployment web cannot reach web-primary.test, which keeps team=red"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web, team: red}}
  template:
    metadata: {labels: {app: web, team: red}}
    spec: {containers: [{name: web, image: "web:v1", ports: [{name: http, containerPort: 8080}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web, team: red}, ports: [{name: http, port: 80, targetPort: 8080}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80, targetPort: 8080}
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 40
    stepWeight: 20
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
