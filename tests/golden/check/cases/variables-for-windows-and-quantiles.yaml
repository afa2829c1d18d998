# says: CM304:13 CM319:13 CM319:14 CM319:15 CM415:29 CM706:40 CM706:47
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
    metrics:
      - {name: a, interval: 1m, templateRef: {name: latency}, templateVariables: {q: "0.95"}, thresholdRange: {max: 500}}
      - {name: b, interval: 1m, templateRef: {name: success}, templateVariables: {w: 2m}, thresholdRange: {min: 0.99}}
      - {name: c, interval: 1m, templateRef: {name: minutes}, templateVariables: {w: "2"}, thresholdRange: {min: 1}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: latency, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 'histogram_quantile({{ variables.q }}, sum by (le) (rate(request_duration_seconds_bucket{app="{{ target }}"}[1m])))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: success, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 'sum(rate(requests_total{app="{{ target }}", code!="5.."}[{{ variables.w }}])) / sum(rate(requests_total{app="{{ target }}"}[{{ variables.w }}]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: minutes, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 'sum(rate(requests_total{app="{{ target }}"}[{{ variables.w }}m]))'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: cloud, namespace: shared}
spec:
  provider: {type: cloudwatch, region: eu-west-1}
  query: '[{"Id": "a", "MetricStat": {"Metric": {"Namespace": "a", "MetricName": "a", "Dimensions": [{{ variables.d }}]}, "Period": 60, "Stat": "Sum"}}]'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: subquery, namespace: shared}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 'max_over_time(sum(queue_length{app="{{ target }}"})[{{ variables.windowAndStep }}])'
