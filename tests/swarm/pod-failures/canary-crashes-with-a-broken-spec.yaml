# Somebody misspells an annotation, so the spec cannot be run. Then the pods of the new version crash. The primary is well.
life: v1
title: users leave a version without pods whatever the spec says
timeline:
  - {at: 55s, deploy: v2}
  - at: 82s
    apply:
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}
  - {at: 85s, pods: {canary: down}}
until: 1h
expect: {outage: {below: 15s}, promoted: v1}
