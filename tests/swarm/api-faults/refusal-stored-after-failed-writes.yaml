life: v1
title: a refusal is stored, although its first writes fail
timeline:
- {at: 1m, fail: update Canary, status: 500, times: 4}
- {at: 90s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
- {at: 3m, deploy: v4}
expect: {phase: Initialized, promoted: v1, inSync: Invalid}
