life: v1
title: a plain abort that no operator saw fails the only deploy
rules: [] # they would not know that this annotation is an abort
timeline:
  - {at: 190s, away: 90s}
  - {at: 200s, deploy: v2}
  - {at: 210s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"abort"}'}}}}
expect: {phase: Failed, promoted: v1}
