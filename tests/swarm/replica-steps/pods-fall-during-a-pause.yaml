# The release is paused at 20 %, and then its pods crash.
life: v1
title: a pause keeps nobody on pods that are gone
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, command: pause}
  - {at: 3m5s, pods: {canary: down}}
until: 30m
expect: {phase: Progressing, canaryWeight: 0, outage: {below: 11s}}
