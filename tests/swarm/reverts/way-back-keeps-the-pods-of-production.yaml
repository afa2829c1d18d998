life: v1
title: a turn keeps the pods that somebody gave the primary, as the promotion before it did
timeline:
  - {at: 31s, deploy: v2}
  - {at: 1m3s, scale: {primary: 5}}
  - {at: 1m29s, deploy: v1}
until: 5m
expect: {phase: Succeeded, promoted: v1, primaryPods: 5, states: [{at: 1m28s, phase: Finalising}]}
