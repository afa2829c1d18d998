# The promote for v2 waits for a change freeze. While no operator runs, a manifest removes it.
life: v1
title: an accepted promote that no process has finished does not count for the next release
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, fail: update Deployment/podinfo-primary, status: 403, for: 2m}
  - at: 56s
    apply: &promote {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote","at":"noon"}'}}}
  - {at: 100s, restart: true}
  - {at: 100500ms, replace: true}
  - {at: 10m, metrics: {request-success-rate: {versions: {v3: 10}}}}
  - {at: 10m, deploy: v3}
  - {at: 10m15s, apply: *promote}
expect: {phase: Failed, promoted: v2, event: this command was answered before}
