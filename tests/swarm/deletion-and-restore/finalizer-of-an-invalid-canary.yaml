life: v1
title: an invalid Canary gets the finalizer, although its first writes fail
world: {replicas: 4, startup: 20s}
until: 700s
expect: {canaryPods: 4, event: Terminated canary, outage: {below: 1s}}
timeline:
- {at: 100s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
- {at: 200s, fail: update Canary, for: 30s, holds: finalizer.flagger.app}
- {at: 201s, edit: {revertOnDeletion: true}}
- {at: 400s, delete: true}
