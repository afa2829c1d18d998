# says: nothing
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: shop
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: a, interval: 1m, templateRef: {name: a, namespace: monitoring}, thresholdRange: {max: 5}} # coalmine: ignore CM707 shared
