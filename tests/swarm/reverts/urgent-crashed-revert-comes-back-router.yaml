life: v1
title: the pods of a quick revert crash after 20 seconds, and need two minutes to start again
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 8, startup: 2m}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m10s, deploy: v1}
  - {at: 42m31s, pods: {canary: crash}}
  - {at: 42m33s, pods: {canary: down}}
  - {at: 44m38s, pods: {canary: up}}
until: 44m57s
expect: {promoted: v2, phase: Progressing}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
