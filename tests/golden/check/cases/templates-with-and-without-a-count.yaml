# says: CM204:16 CM319:16 CM312:17 CM404:33
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod, annotations: {coalmine.dev/judge.gathers: threshold gather=100, coalmine.dev/judge.lacks: threshold min-samples=100}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 3
    stepWeights: [20, 50]
    metrics:
      - {name: counted, templateRef: {name: share}, interval: 2m, thresholdRange: {max: 1}}
      - {name: gathers, templateRef: {name: share}, interval: 2m, thresholdRange: {max: 1}}
      - {name: uncounted, templateRef: {name: errors}, interval: 1m, thresholdRange: {max: 1}}
      - {name: lacks, templateRef: {name: errors}, interval: 1m, thresholdRange: {max: 1}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: share, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: |
    100 * (sum(rate(http_requests_total{pod=~"{{ pods }}", code=~"5.."}[{{ interval }}])) or vector(0))
    / sum(rate(http_requests_total{pod=~"{{ pods }}"}[{{ interval }}]))
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(increase(http_requests_total{pod=~"{{ pods }}", code=~"5.."}[{{ interval }}])) or vector(0)
