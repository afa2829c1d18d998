# v3 comes at the last step of v2, while the primary has no pods. Moving all users to it is refused, and then the primary is back.
life: v1
title: a new version does not inherit the steps of the one before
timeline:
  - {at: 35s, deploy: v2}
  - {at: 62s, deploy: v3}
  - {at: 62s, pods: {primary: down}}
  - {at: 62s, fail: update VirtualService, times: 1}
  - {at: 72s, pods: {primary: up}}
expect: {states: [{at: 85s, promoted: v1, canaryWeight: 0}], promoted: v3}
