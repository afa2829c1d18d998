life: v1
title: a plain promote that no operator saw does not promote a later deploy
metrics: {request-success-rate: {versions: {v3: 50}}}
timeline:
  - {at: 190s, away: 90s}
  - {at: 200s, deploy: v2}
  - {at: 210s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote"}'}}}}
  - {at: 240s, deploy: v3}
expect: {phase: Failed, promoted: v1, event: Did not promote}
