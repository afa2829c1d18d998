# says: CM629:8 CM611:11 CM611:12
# Traefik's IngressRoute says which hosts and gateways there are; these lines are read by nobody.
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: podinfo
spec:
  provider: traefik
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  service:
    hosts: [app.example.com]
    gateways: [public]
    port: 80
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
