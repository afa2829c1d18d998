# A tick waits for the API server when somebody pauses. A manifest takes the command away before it is obeyed.
life: v1
title: a replaced manifest does not take a command back
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, fail: update VirtualService, status: 429, retryAfter: 30s, times: 1}
  - {at: 85s, command: pause}
  - {at: 90s, replace: true}
expect: {phase: Progressing, promoted: v1}
