life: v1
title: raised replicas wait for the end of spec.suspend
timeline:
  - {at: 1m, suspend: true}
  - {at: 2m, scale: 8}
  - {at: 5m, suspend: false}
expect: {primaryPods: 8, states: [{at: 299s, primaryPods: 2}]}
