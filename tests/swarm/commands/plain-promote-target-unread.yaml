life: v1
title: a plain promote does not promote a later deploy if the target could not be read
metrics: {request-success-rate: {versions: {v3: 50}}}
timeline:
  - {at: 200s, deploy: v2}
  - {at: 200s, fail: read Deployment, for: 30s}
  - {at: 200s, fail: update Canary, for: 30s}
  - {at: 201s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote"}'}}}}
  - {at: 220s, deploy: v3}
expect: {phase: Failed, promoted: v1, event: Did not promote}
