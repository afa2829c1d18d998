# says: CM222:7 CM222:23 CM222:39
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: office
  namespace: prod
  annotations: {coalmine.dev/window: "Mon-Fri 9-5"}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: office}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: east
  namespace: prod
  annotations: {coalmine.dev/window: "Mon-Fri 9-17 EST"}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: east}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: sign
  namespace: prod
  annotations: {coalmine.dev/window: "9-17 Etc/GMT+2"}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: sign}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: night
  namespace: prod
  annotations: {coalmine.dev/window: "Mon-Fri 22-6; Sat 9-0 CET"}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: night}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
