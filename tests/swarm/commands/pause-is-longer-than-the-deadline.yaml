life: v1
title: a pause does not count against the deadline
canary: {progressDeadlineSeconds: 60}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, command: pause}
  - {at: 590s, metrics: {request-success-rate: {error: starting}}}
  - {at: 10m, command: resume}
  - {at: 615s, metrics: {request-success-rate: 100}}
expect: {promoted: v2, never: {phase: Failed}}
