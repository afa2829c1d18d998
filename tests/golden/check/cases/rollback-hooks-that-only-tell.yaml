# says: CM515:18 CM515:19 CM515:22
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
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
    webhooks:
      - {name: tell-slack, type: rollback, url: "http://bridge.prod/"}
      - {name: a, type: rollback, url: "http://flagger-loadtester.prod/"}
      - {name: b, type: rollback, url: "http://flagger-loadtester.prod/rollback/check"}
      - {name: c, type: rollback, url: "http://judge.prod/shall-we"}
      - {name: gmail-mailer, type: rollback, url: "http://bridge.prod/d"}
      - {name: oncall, type: rollback, url: "http://delegate.prod/gate"}
