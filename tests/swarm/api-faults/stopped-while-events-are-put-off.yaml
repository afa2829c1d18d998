# The tick that the stop cuts short tells of that in an Event, which the server puts off for a minute.
life: v1
title: a process that is stopped does not wait for Events that are put off
timeline:
  - {at: 29s, pods: {primary: down}}
  - {at: 31s, deploy: v2}
  - {at: 41s, fail: update VirtualService, status: 429, retryAfter: 1h, times: 2}
  - {at: 59s, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
  - {at: 66s, restart: true}
expect: {states: [{at: 75s, canaryWeight: 100}]}
