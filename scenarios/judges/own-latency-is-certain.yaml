title: neither does the percentile of a query of one's own
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {
      coalmine.dev/judge.slow: threshold gather=100,
      coalmine.dev/judge-requests.slow: 'sum(increase(http_request_duration_seconds_count{pod=~"{{ pods }}"}[{{ interval }}]))'}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 3
      stepWeights: [20, 50]
      metrics: [{name: slow, interval: 1m, thresholdRange: {max: 0.5},
        query: 'histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket{pod=~"{{ pods }}"}[{{ interval }}])))'}]
model:
  requests: 0.6
  versions: {default: {latency: {p50: 40ms, p99: 150ms}}, v2: {latency: {p50: 400ms, p99: 1500ms}}}
until: 8m # 100 requests would take 14 minutes
expect:
  phase: Failed
  events: [/failed checks threshold reached 3/]
