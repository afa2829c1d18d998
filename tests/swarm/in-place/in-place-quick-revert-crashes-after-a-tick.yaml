life: v1
title: in place, a regular tick does not cut a quick revert's 30 seconds short
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
world: {replicas: 8, startup: 50s}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 1210s, deploy: v1}
  - {at: 1272s, pods: {canary: crash}}
  - {at: 1287s, pods: {canary: crash}}
  - {at: 1302s, pods: {canary: crash}}
  - {at: 1317s, pods: {canary: crash}}
  - {at: 1332s, pods: {canary: crash}}
  - {at: 1347s, pods: {canary: crash}}
  - {at: 1362s, pods: {canary: crash}}
  - {at: 1377s, pods: {canary: crash}}
  - {at: 1392s, pods: {canary: crash}}
  - {at: 1407s, pods: {canary: crash}}
  - {at: 1422s, pods: {canary: crash}}
  - {at: 1437s, pods: {canary: crash}}
until: 30m
expect: {promoted: v2, states: [{at: 1274s, promoted: v2, serving: 6}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h, coalmine.dev/in-place: 'true'}}}
