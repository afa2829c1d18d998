# The pods of v2 never start. The fix comes five seconds before the deadline, and its pods need half a minute.
life: v1
title: a fix is not rolled back for the time that the broken version has used
world: {startup: 30s}
canary: {progressDeadlineSeconds: 120}
timeline:
  - {at: 90s, pods: {canary: down}}
  - {at: 100s, deploy: v2}
  - {at: 215s, deploy: v3}
  - {at: 246s, pods: {canary: up}}
expect: {phase: Succeeded, promoted: v3}
