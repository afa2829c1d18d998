life: v1
title: a yes ends Held, although blue/green stays in its phase for the switch
canary: {analysis: {interval: 1m, iterations: 2, webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
hooks: {office: 403}
timeline:
  - {at: 90s, deploy: v2}
  - {at: 10m30s, open: office}
until: 20m
expect:
  promoted: v2
  states:
    - {at: 10m20s, held: Gate}
    - {at: 11m30s, phase: WaitingPromotion, held: nothing}
