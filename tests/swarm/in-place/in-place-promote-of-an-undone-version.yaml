life: v1
title: a promote for a version that was undone does not promote the next one
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 120, analysis: {interval: 10s, threshold: 4, maxWeight: 30, stepWeight: 10, webhooks: [{name: asked, type: rollout, url: "http://asked/"}, {name: office, type: confirm-rollout, url: "http://office/"}]}}
timeline:
- {at: 35s, deploy: v2}
- {at: 45s, undo: canary}
- {at: 75195ms, deploy: v3}
- {at: 83679ms, command: promote, seen: v2}
expect: {promoted: v3, states: [{at: 90s, phase: Progressing, promoted: v1}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
