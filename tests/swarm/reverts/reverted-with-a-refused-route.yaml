life: v1
title: a revert cancels the release, although the server refuses an edit of the route
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, fail: update VirtualService, holds: 15 s, status: 422}
  - {at: 55s, edit: {service: {timeout: 15 s}}}
  - {at: 85s, deploy: v1}
expect:
  states: [{at: 84s, canaryWeight: 20}, {at: 95s, canaryWeight: 0}, {at: 100s, phase: Succeeded, canaryPods: 0}]
  promoted: v1
