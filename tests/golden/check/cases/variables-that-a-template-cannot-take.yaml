# says: CM401:16
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}}
      - {name: long, templateRef: {name: zone}, templateVariables: {zone: europe-west1}, thresholdRange: {max: 1}}
      - {name: short, templateRef: {name: zone}, templateVariables: {zone: eu}, thresholdRange: {max: 1}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: zone, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{pod=~"{{ pods }}", region="{{ slice variables.zone 0 6 }}"})
