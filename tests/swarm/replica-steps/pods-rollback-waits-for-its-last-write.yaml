life: v1
title: a worker that is called back has no pods, and fails once its primary can be written
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 360, analysis: {interval: 10s, threshold: 3, maxWeight: 20, stepWeight: 10, webhooks: [{name: switch, type: rollback, url: "http://switch/"}, {name: freeze, type: confirm-promotion, url: "http://freeze/"}]}}
hooks: {switch: closed}
timeline:
- {at: 38000ms, pods: {canary: down}}
- {at: 39426ms, deploy: v2}
- {at: 70937ms, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
- {at: 91920ms, open: switch}
expect: {phase: Failed, starts: 5, states: [{at: 5m, phase: Progressing, canaryPods: 0, primaryPods: 2}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
