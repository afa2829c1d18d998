# The step after the webhook must not postpone the tick that moves the traffic.
life: v1
title: a primary that falls during a webhook of under one interval loses its users in time
canary: {analysis: {interval: 60s, threshold: 3, maxWeight: 30, stepWeight: 10, webhooks: [{name: migrate, type: pre-rollout, url: "http://migrate/", timeout: 5m}]}}
hooks: {migrate: {status: 200, takes: 50s}}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 131s, during: migrate, pods: {primary: down}}
expect: {outage: {below: 65s}}
