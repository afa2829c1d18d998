# Weights without a router, and a plain rolling update.
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: app, image: "example.com/web:1"}]}
  strategy:
    canary:
      maxSurge: 1 # room for one more
      steps: [{setWeight: 20}, {pause: {duration: 2m}}, {setWeight: 50}, {pause: {duration: 30s}}]
---
apiVersion: v1
kind: Service
metadata: {name: frontend}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 3000}]}
---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: docs}
spec:
  selector: {matchLabels: {app: docs}}
  template:
    metadata: {labels: {app: docs}}
    spec: {containers: [{name: app, image: "example.com/docs:1", ports: [{containerPort: 8000}]}]}
  strategy: {canary: {}}
