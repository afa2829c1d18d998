# All users have moved when a change freeze refuses the copy. The gate is closed meanwhile.
life: v1
title: in blue/green a yes does not outlast the next tick
canary: {analysis: {iterations: 2, webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, fail: update Deployment/podinfo-primary, status: 403, for: 20s}
  - {at: 102s, close: office}
  - {at: 106s, restart: true}
expect: {promoted: v1, phase: WaitingPromotion}
