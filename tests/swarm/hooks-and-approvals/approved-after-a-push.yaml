life: v1
title: an approval that comes after a push is refused, and the new version waits for its own
canary: {provider: kubernetes, analysis: {iterations: 4}}
timeline:
  - {at: 95s, deploy: v2}
  - {at: 172s, deploy: v3}
  - {at: 176s, command: approve}
until: 40m
expect: {phase: Progressing, promoted: v1, event: its target has changed since}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: promotion=manual}}}
