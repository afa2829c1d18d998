# An edit that cannot be run may have been meant to stop the release. So a good one waits until the edit is mended.
life: v1
title: a good release keeps its users, and gets no more, while its spec cannot be run
timeline:
  - {at: 55s, deploy: v2}
  - at: 75s
    apply:
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}
  - at: 30m
    apply:
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: 10m}}
until: 1h
expect:
  phase: Succeeded
  promoted: v2
  states:
    - {at: 29m, canaryWeight: 20, promoted: v1}
