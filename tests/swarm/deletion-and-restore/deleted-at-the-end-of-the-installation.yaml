# The target is scaled to zero at 10s, but the status that ends the installation is not stored.
life: v1
title: a Canary that is deleted at the end of its installation leaves its primary serving
world: {startup: 8s}
timeline:
  - {at: 9s, fail: update Canary/podinfo, status: 500, for: 10s}
  - {at: 17s, delete: Canary/podinfo}
expect: {states: [{at: 25s, primaryPods: 2}], canaryPods: 2}
