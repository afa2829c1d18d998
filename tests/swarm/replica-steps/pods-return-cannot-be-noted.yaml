life: v1
title: the Service does not flip while the return cannot be stored
canary: {provider: kubernetes, progressDeadlineSeconds: 240, analysis: {interval: 10s, threshold: 5, iterations: 3, webhooks: [{name: freeze, type: confirm-promotion, url: "http://freeze/"}]}}
timeline:
- {at: 32407ms, deploy: v2}
- {at: 95827ms, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
expect: {phase: Succeeded, promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
