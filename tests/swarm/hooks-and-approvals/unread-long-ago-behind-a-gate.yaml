# Five checks are unread, and six would end the release. Good ones follow, but the closed gate saves no step.
life: v1
title: good checks clear the count of unread ones for the next process, too
canary:
  progressDeadlineSeconds: 300
  analysis: {interval: 1m, webhooks: [{name: more, type: confirm-traffic-increase, url: "http://more/"}]}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 4m30s, close: more}
  - {at: 4m30s, metrics: {request-success-rate: {error: down}}}
  - {at: 9m30s, metrics: {request-success-rate: 100}}
  - {at: 15m10s, restart: true}
  - {at: 15m10s, metrics: {request-success-rate: {error: down}}}
  - {at: 17m30s, metrics: {request-success-rate: 100}}
expect: {phase: Progressing, canaryWeight: 20, never: {phase: Failed}}
