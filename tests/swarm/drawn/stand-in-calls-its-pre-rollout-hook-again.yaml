life: v1
title: a pre-rollout webhook is called again after a check without an answer
canary: {provider: contour, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 2, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: slow, type: pre-rollout, url: "http://slow/", timeout: 5m}]}}
hooks: {slow: {status: 200, takes: 11s}}
timeline:
- {at: 35228ms, deploy: v2}
- {at: 35228ms, scale: 6}
- {at: 35228ms, metrics: {request-success-rate: {error: starting}}}
- {at: 70896ms, during: slow, pods: {primary: down}}
- {at: 371162ms, deploy: v4}
until: 2735s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c', coalmine.dev/quick-revert: 1h}}}
