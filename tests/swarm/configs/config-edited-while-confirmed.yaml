# The checks of v2 have passed, and somebody is asked whether it may be promoted. A ConfigMap is edited in that very
# moment, to something that fails: it has not been checked, so it is not promoted with v2.
life: v1
title: a config that is edited while the promotion is confirmed is not promoted unchecked
canary: {analysis: {webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
timeline:
  - {at: 55s, deploy: v2}
  - at: 55s
    during: office
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}
  - {at: 55s, during: office, metrics: {request-success-rate: 10}}
until: 1h
expect:
  canaryWeight: 0
  never: {config: {color: blue}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {color: red}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec:
  template:
    spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}
