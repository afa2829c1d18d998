# The Canary was edited, so its next tick would be a whole one. But ticks wait for the answer to the abort, whose Events are put off.
life: v1
title: routes are put right while the answer to a command waits
timeline:
  - {at: 35s, deploy: v2}
  - {at: 61s, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
  - {at: 62s, edit: {service: {timeout: 15s}}}
  - {at: 63s, command: abort}
  - {at: 72s, routes: {primary: 0, canary: 100}}
expect: {phase: Failed, outage: {below: 1s}}
