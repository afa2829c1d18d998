# The gate says yes at 1m30s. A change freeze refuses the promotion for five minutes, and the gate is closed meanwhile.
life: v1
title: nothing is promoted while its gate is closed
canary: {analysis: {webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
  - {at: 100s, close: office}
until: 1h
expect: {promoted: v1}
