# says: CM317:33 CM304:43 CM319:43 CM307:44 CM319:44 CM317:49 CM319:59 CM319:60 CM319:61
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: seconds, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum(rate(http_duration_seconds_bucket{app="{{ target }}"}[1m])) by (le))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: scaled, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 1000 * histogram_quantile(0.99, sum(rate(http_duration_seconds_bucket{app="{{ target }}"}[1m])) by (le))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: millis, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum(rate(http_duration_milliseconds_bucket{app="{{ target }}"}[1m])) by (le))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: jobs, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum(rate(job_duration_seconds_bucket{app="{{ target }}"}[1m])) by (le))
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: wrong
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: wrong}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: seconds, interval: 1m, templateRef: {name: seconds}, thresholdRange: {max: 500}}
      - {name: millis, interval: 1m, templateRef: {name: millis}, thresholdRange: {max: 0.5}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: right
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: right}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: seconds, interval: 1m, templateRef: {name: seconds}, thresholdRange: {max: 0.5}}
      - {name: scaled, interval: 1m, templateRef: {name: scaled}, thresholdRange: {max: 500}}
      - {name: millis, interval: 1m, templateRef: {name: millis}, thresholdRange: {max: 500}}
      - {name: jobs, interval: 1m, templateRef: {name: jobs}, thresholdRange: {max: 500}}
