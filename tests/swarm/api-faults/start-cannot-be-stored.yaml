# The four alerts tell of the installation, the new revision, the write that fails, and the rollback.
life: v1
title: a start and a rollback whose writes are refused alert once each
canary: {progressDeadlineSeconds: 60, analysis: {webhooks: [{name: stop, type: rollback, url: 'http://stop/'}], alerts: [{name: chat, severity: info, providerRef: {name: chat}}]}}
hooks: {stop: closed}
timeline:
  - {at: 50s, fail: update Canary, status: 403, for: 3m}
  - {at: 55s, deploy: v2}
  - {at: 4m5s, fail: update Deployment, status: 403, for: 1m}
  - {at: 4m6s, open: stop}
until: 10m
expect: {phase: Failed, alerts: 4, alert: for a write that fails}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
