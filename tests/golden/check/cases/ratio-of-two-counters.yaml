# says: CM419:7
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: |
    rate(good_total[1m]) / rate(requests_total[1m])
