life: v1
title: an annotation that cannot be read does not cut the watch short
timeline:
  - {at: 55s, deploy: v2}
  - at: 2m
    apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: an hour}}}
  - {at: 3m, restart: true}
  - {at: 8m, metrics: {request-success-rate: 90}}
until: 9m
expect: {promoted: v1, canaryWeight: 0}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, annotations: {coalmine.dev/watch: 30m}}
