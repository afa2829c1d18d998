life: v1
title: a number that has arrived does not undo a later scale-down of the primary
timeline:
  - {at: 2m, scale: 8}
  - {at: 5m, scale: {primary: 3}}
expect: {primaryPods: 3, states: [{at: 299s, primaryPods: 8}]}
