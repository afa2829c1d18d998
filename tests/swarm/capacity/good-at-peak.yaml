# At the last step an autoscaler asks for pods that find no room. All checks pass.
life: v1
title: a good version that only grows is promoted
timeline:
  - {at: 55s, deploy: v2}
  - {at: 83s, scale: 6}
  - {at: 83s, pods: {canary: 2}}
until: 30m
expect:
  phase: Succeeded
  promoted: v2
  states:
    - {at: 11m, phase: Progressing}
