# The manifest in git was exported with a command in it. Each deployment applies it again.
life: v1
title: a command that is applied again is not obeyed again
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 55s, deploy: v2}
  - at: 65s
    apply: &manifest
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata:
        name: podinfo
        annotations:
          coalmine.dev/command: '{"command":"promote","who":"ann","why":"it is urgent","at":"2026-01-01T00:01:06Z"}'
  - {at: 20m, deploy: v3}
  - {at: 20m5s, apply: *manifest}
until: 1h
expect: {promoted: v2, never: {promoted: v3}}
