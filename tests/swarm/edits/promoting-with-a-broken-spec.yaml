# The primary has taken the new version over when somebody misspells an annotation. From there on a release only goes
# forward.
life: v1
title: a promotion that has begun is finished whatever the spec says
timeline:
  - {at: 55s, deploy: v2}
  - at: 95s
    apply:
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}
until: 1h
expect: {phase: Succeeded, promoted: v2, canaryWeight: 0}
