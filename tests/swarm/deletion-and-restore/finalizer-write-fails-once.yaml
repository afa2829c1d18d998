life: v1
title: a failed write of the finalizer is tried again, so the deletion causes no outage
world: {replicas: 4, startup: 20s}
until: 700s
expect: {canaryPods: 4, event: Terminated canary, outage: {below: 1s}}
timeline:
- {at: 200s, fail: update Canary, times: 1, holds: finalizer.flagger.app}
- {at: 201s, edit: {revertOnDeletion: true}}
- {at: 400s, delete: true}
