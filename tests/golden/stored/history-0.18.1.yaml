{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: routes}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: routes, annotations: {}},
  spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 8080},
    analysis: {interval: 1m, threshold: 2, stepWeights: [23, 24, 25, 26, 27], metrics: [{name: success, templateRef: {name: success}, interval: 2m, thresholdRange: {min: 99}}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: success, namespace: routes}, spec: {provider: {type: prometheus, address: "http://prometheus:9090"},
  query: '100 * (sum(rate(http_requests_total{namespace="{{ namespace }}",pod=~"{{ pods }}",code!~"5.."}[{{ interval }}])) or vector(0)) / sum(rate(http_requests_total{namespace="{{ namespace }}",pod=~"{{ pods }}"}[{{ interval }}]))'}}
