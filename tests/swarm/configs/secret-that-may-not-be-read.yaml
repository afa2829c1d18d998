# The operator loses the right to read the credentials of a metric source.
life: v1
title: a read that is forbidden counts as a tick without a check
canary: {analysis: {metrics: [{name: errors, interval: 1m, thresholdRange: {min: 99}, templateRef: {name: errors}}]}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, fail: read Secret, status: 403}
until: 30m
expect: {phase: Failed, canaryWeight: 0, event: no check was completed}
---
apiVersion: v1
kind: Secret
metadata: {name: login}
data: {username: YQ==, password: YQ==}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors}
spec: {provider: {type: prometheus, address: "http://prometheus", secretRef: {name: login}}, query: errors}
