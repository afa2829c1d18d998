# The promote for v2 waits for a change freeze. A manifest wipes it out, and the process that still knew it ends.
life: v1
title: a promote that was wiped out does not count for the next release
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
  - at: 56s
    apply: &promote {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote","at":"noon"}'}}}
  - {at: 100s, replace: true}
  - {at: 140s, restart: true}
  - {at: 10m, metrics: {request-success-rate: {versions: {v3: 10}}}}
  - {at: 10m, deploy: v3}
  - {at: 10m15s, apply: *promote}
expect: {phase: Failed, promoted: v2, event: this command was answered before}
