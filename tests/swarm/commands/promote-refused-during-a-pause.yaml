# The promote waits for a change freeze to end. Then v3 comes, which the person has not seen.
life: v1
title: a promote that is refused leaves the pause in place
timeline:
  - {at: 35s, deploy: v2}
  - {at: 55s, command: pause}
  - {at: 60s, fail: update Deployment/podinfo-primary, status: 403, for: 2m}
  - {at: 65s, command: promote}
  - {at: 2m, deploy: v3}
  - {at: 150s, restart: true}
expect: {phase: Progressing, promoted: v1, canaryWeight: 0, event: Did not promote}
