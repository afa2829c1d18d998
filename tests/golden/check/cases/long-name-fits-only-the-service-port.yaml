# says: CM621:11
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  service:
    portName: http-of-the-frontend
    targetPort: http-of-the-frontend
    port: 80
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
