# Weights without a router, and a plain rolling update.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: app, image: "example.com/web:1"}]}
  strategy:
    rollingUpdate:
      maxSurge: 1
---
# Converted from Argo Rollout web.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  annotations:
    coalmine.dev/restarts: ignore
    coalmine.dev/step-lengths: 20=2m
    coalmine.dev/weight-by: pods
  name: web
spec:
  analysis:
    interval: 30s
    stepWeights:
    - 20
    - 50
    threshold: 1
  provider: kubernetes
  service:
    name: frontend
    port: 80
    targetPort: 3000
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: web
---
apiVersion: v1
kind: Service
metadata: {name: frontend}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 3000}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: docs}
spec:
  selector: {matchLabels: {app: docs}}
  template:
    metadata: {labels: {app: docs}}
    spec: {containers: [{name: app, image: "example.com/docs:1", ports: [{containerPort: 8000}]}]}
---
# Converted from Argo Rollout docs.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: docs
spec:
  analysis:
    interval: 1m
    iterations: 1
    threshold: 1
  provider: kubernetes
  service:
    port: 8000
  skipAnalysis: true
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: docs
# in.yaml:6:3: note: .spec: without replicas, the Deployment has one pod
# hint: if an autoscaler scales the Rollout, name its file, too
# in.yaml:11:5: note: .spec.strategy: at the peak, both versions together have 2 pods instead of 1
# in.yaml:15:1: note: the Canary takes over Service frontend
# hint: a sync would set its selector back: prepare your deploy tool (docs/guides/deploy-tools.md)
# in.yaml:24:3: note: .spec: without replicas, the Deployment has one pod
# hint: if an autoscaler scales the Rollout, name its file, too
# in.yaml:26:5: missing: .spec.template: Service docs is not among the files, so its port 8000 is a guess
# hint: name the file of the Service, too, or correct spec.service of the Canary
