# Four checks are unread, one fails, and five more are unread. Seven in a row would end the release.
life: v1
title: a check that fails ends a row of unread ones
canary: {progressDeadlineSeconds: 60}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: {error: starting}}}
  - {at: 115s, metrics: {request-success-rate: 10}}
  - {at: 125s, metrics: {request-success-rate: {error: starting}}}
  - {at: 175s, metrics: {request-success-rate: 100}}
until: 30m
expect: {promoted: v2, never: {phase: Failed}}
