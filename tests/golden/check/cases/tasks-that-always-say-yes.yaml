# says: CM515:14 CM515:15 CM502:18 CM503:18 CM505:20 CM502:22 CM503:22
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
    webhooks:
      - {name: a, type: rollback, url: "http://loadtester.prod/", metadata: {cmd: "./clean-up"}}
      - {name: b, type: rollback, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "echo rolled back"}}
      - {name: c, type: rollback, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "test -f /tmp/stop"}}
      - name: d
        type: confirm-promotion
        url: "http://loadtester.prod/"
        metadata: {cmd: "curl -f http://shop-canary.prod/"}
      - name: e
        type: confirm-promotion
        url: "http://loadtester.prod/"
        metadata: {type: bash, cmd: "curl -f http://shop-canary.prod/"}
