apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: mailer
  namespace: prod
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: mailer}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics:
      - name: queue
        query: sum(mail_queue_length{app="{{ target }}"})
        interval: 1m
        thresholdRange:
          max: 100
