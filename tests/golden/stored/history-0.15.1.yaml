apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: linkerd, namespace: shop}
spec:
  provider: linkerd
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: linkerd}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: linkerd-named, namespace: shop, annotations: {coalmine.dev/series: linkerd}}
spec:
  provider: linkerd
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: linkerd-named}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: skipper, namespace: shop}
spec:
  provider: skipper
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: skipper}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: site}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: traefik, namespace: shop}
spec:
  provider: traefik
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: traefik}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: traefik-named, namespace: shop, annotations: {coalmine.dev/series: traefik}}
spec:
  provider: traefik
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: traefik-named}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 1m, thresholdRange: {max: 500}}
