life: v1
title: a plain promote right after a deploy promotes it, also across a restart
metrics: {request-success-rate: {versions: {v3: 50}}}
canary: {analysis: {interval: 1m}}
world: {startup: 40s}
timeline:
  - {at: 200s, deploy: v3}
  - {at: 201s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote"}'}}}}
  - {at: 210s, restart: true}
expect: {phase: Succeeded, promoted: v3}
