# The release waits or is tried again, and is promoted in the morning.
life: v1
title: a good release waits for approval through a quiet night
canary:
  analysis:
    interval: 1m
    threshold: 5
    webhooks: [{name: approve, type: confirm-promotion, url: "http://approve/"}]
hooks: {approve: closed}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 1h, metrics: {request-success-rate: {value: 100, requests: 30}}}
  - {at: 7h, metrics: {request-success-rate: 100}}
  - {at: 9h, open: approve}
until: 10h
expect: {promoted: v2}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: "threshold min-samples=100"}}
