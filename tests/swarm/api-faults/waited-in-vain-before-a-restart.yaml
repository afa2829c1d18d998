# The primary lacks a pod for good. Users wait for it at a correction, and the next process rolls back.
life: v1
title: a new process does not wait again for pods that never came
timeline:
- {at: 36852ms, deploy: v2}
- {at: 55085ms, pods: {primary: 1}}
- {at: 56558ms, request: 15, restart: true}
- {at: 64093ms, routes: {primary: 0, canary: 100}}
- {at: 71075ms, metrics: {request-success-rate: 10}}
