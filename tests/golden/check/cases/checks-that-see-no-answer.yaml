# says: CM317:5 CM317:8 CM503:23 CM502:30
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: restarts}, spec: {provider: {type: prometheus, address: "http://prometheus:9090"},
  query: 'sum(increase(kube_pod_container_status_restarts_total{pod=~"{{ target }}-[0-9a-z]+-[0-9a-z]+"}[{{ interval }}]))'}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: restarts}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: restarts}, service: {port: 80},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: restarts, templateRef: {name: restarts}, thresholdRange: {max: 0}, interval: 1m}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: load}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: load}, service: {port: 80},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: restarts, templateRef: {name: restarts}, thresholdRange: {max: 0}, interval: 1m}], webhooks: [{name: load, url: "http://loadtester.ci/", timeout: 5s, metadata: {cmd: "hey -z 1m http://load-canary/"}}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: tested}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: tested}, service: {port: 80},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: restarts, templateRef: {name: restarts}, thresholdRange: {max: 0}, interval: 1m}], webhooks: [{name: test, type: pre-rollout, url: "http://loadtester.ci/", timeout: 5s, metadata: {type: bash, cmd: "curl -f http://tested-canary/"}}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: asks}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: asks}, service: {port: 80},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: restarts, templateRef: {name: restarts}, thresholdRange: {max: 0}, interval: 1m}], webhooks: [{name: test, url: "http://tests.ci/run", timeout: 5s}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: good-only}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: good-only}, service: {port: 80},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: latency, templateRef: {name: latency}, thresholdRange: {max: 1}, interval: 1m}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: latency}, spec: {provider: {type: prometheus, address: "http://prometheus:9090"},
  query: 'histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket{app="{{ target }}", code="200"}[{{ interval }}])))'}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: manual, annotations: {coalmine.dev/step-lengths: 10=manual}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: manual}, service: {port: 80},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: restarts, templateRef: {name: restarts}, thresholdRange: {max: 0}, interval: 1m}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: worker, annotations: {coalmine.dev/weight-by: pods}}, spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, name: worker},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: restarts, templateRef: {name: restarts}, thresholdRange: {max: 0}, interval: 1m}]}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: gate, annotations: {}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: gate}, service: {port: 80},
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: restarts, templateRef: {name: restarts}, thresholdRange: {max: 0}, interval: 1m}], webhooks: [{name: gate, type: confirm-rollout, url: "http://loadtester.ci/gate/check", timeout: 5s}]}}}
