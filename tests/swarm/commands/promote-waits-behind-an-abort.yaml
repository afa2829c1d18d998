# The server puts the end of the rollback off. Meanwhile a manifest says promote, and then v3 is pushed.
life: v1
title: a promote that has to wait still means the release that it came for
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 45s, fail: update Deployment, status: 429, retryAfter: 1m, times: 1}
  - {at: 55s, command: abort}
  - {at: 58s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote"}'}}}}
  - {at: 65s, deploy: v3}
expect: {phase: Failed, promoted: v1, event: Did not promote}
