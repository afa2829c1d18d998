# v2 waits for approval, and v3 takes its place. The annotation names no revision.
life: v1
title: a plain promote does not mean what came a moment before
canary: {analysis: {metrics: null, webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}]}}
hooks: {office: closed}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 115s, deploy: v3}
  - at: 117s # before the operator has seen v3
    apply: &promote {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote"}'}}}
  - {at: 123s, apply: *promote} # just after
  - {at: 4m, apply: *promote}
until: 6m
expect:
  promoted: v3
  event: waits in place of
  states: [{at: 239s, phase: Waiting, promoted: v1}]
