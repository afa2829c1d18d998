life: v1
title: with Recreate a quick revert gets all users before the primary restarts
timeline:
- {at: 37935ms, deploy: v2}
- {at: 116476ms, deploy: v1}
expect: {phase: Succeeded, promoted: v1}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 1h}}}
