# A sync has scaled the target up, and the primary is down. After the revert, the target's pods run the promoted version.
life: v1
title: users move to a reverted target in the tick that ends the wait
canary: {analysis: {interval: 1m, webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}]}}
hooks: {office: closed}
timeline:
  - {at: 195s, pods: {primary: down}}
  - {at: 196s, deploy: v2}
  - {at: 197s, scale: 2}
  - {at: 310s, deploy: v1}
expect: {states: [{at: 365s, phase: Succeeded, canaryWeight: 100}]}
