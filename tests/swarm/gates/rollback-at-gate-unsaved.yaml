life: v1
title: Held names the gate while a rollback at that gate cannot be stored
canary:
  provider: kubernetes
  analysis:
    webhooks:
      - {name: office, type: confirm-rollout, url: "http://office/"}
      - {name: switch, type: rollback, url: "http://switch/"}
hooks: {office: closed, switch: closed}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 2m5s, fail: update Canary, times: 1}
  - {at: 2m5s, open: switch}
until: 5m
expect: {phase: Failed, held: nothing, states: [{at: 2m, held: Gate}, {at: 2m9s, phase: Waiting, held: Gate}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
