life: v1
title: a takeover replaces all pods that serve, and only then shrinks to the Canary's number
world: {replicas: 8, startup: 25s}
until: 5m
expect: {phase: Initialized, primaryPods: 4, states: [{at: 15s, phase: Initializing, primaryPods: 8}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/replicas: "4"}}}
