# says: CM416:7 CM416:14 CM416:21 CM404:28 CM416:28
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: plain, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum(rate(a_seconds_bucket[1m])))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: other-label, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum by (pod) (rate(a_seconds_bucket[1m]))) * 1000
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: without, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum without (le) (rate(a_seconds_bucket[1m])))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: hidden, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum(rate(a_seconds_bucket[1m]))) or vector(0)
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: kept, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum without (pod) (rate(a_seconds_bucket[1m])))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: native, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum(rate(a_seconds[1m])))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: victoria, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, sum by (vmrange) (rate(a_seconds_bucket[1m])))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: renamed, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: histogram_quantile(0.99, label_replace(sum by (bound) (rate(a_seconds_bucket[1m])), "le", "$1", "bound", "(.*)"))
