# The manifest goes from six pods to two, and nobody has scaled production.
life: v1
title: a smaller number in the manifest counts
world: {replicas: 6}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 55s, scale: 2}
until: 30m
expect: {promoted: v2, primaryPods: 2, event: goes from 6 to 2 pods}
