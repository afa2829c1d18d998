# The primary has room for one pod, so v2 stays on the canary. Then somebody gives the primary 80 %.
life: v1
title: a release does not take over a share that it has not earned
canary: {progressDeadlineSeconds: 60}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, pods: {primary: 1}}
  - {at: 15m, routes: {primary: 80, canary: 20}}
  - {at: 16m5s, deploy: v3}
expect:
  states:
    - {at: 14m, phase: Failed, canaryWeight: 100}
    - {at: 17m15s, phase: Progressing, canaryWeight: 20, promoted: v2} # users wait a minute, then v3 takes its first step
