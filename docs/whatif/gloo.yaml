# The analysis of the gloo page of Flagger's documentation, with its success-rate check alone.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: gloo
  namespace: test
spec:
  provider: gloo
  targetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: podinfo
  service:
    port: 9898
  analysis:
    interval: 10s
    threshold: 5
    maxWeight: 50
    stepWeight: 5
    metrics:
      - name: request-success-rate
        thresholdRange:
          min: 99
        interval: 1m
