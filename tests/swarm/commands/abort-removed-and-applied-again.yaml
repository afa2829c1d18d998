life: v1
title: an abort that was never carried out is obeyed when it returns during the same release
world: {startup: 8s}
rules: []
timeline:
  - {at: 35s, deploy: v2}
  - at: 36s
    apply: &abort {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"abort","at":"noon"}'}}}
  - {at: 37s, away: 5s}
  - {at: 38s, replace: true}
  - {at: 56s, apply: *abort}
expect: {phase: Failed, promoted: v1}
