life: v1
title: a deletion that overtakes the finalizer restores the target
world: {replicas: 4, startup: 20s}
until: 700s
expect: {canaryPods: 4}
timeline:
- {at: 200s, edit: {revertOnDeletion: true}}
- {at: 200s, delete: true}
