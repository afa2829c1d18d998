# If the old pods recover first, the new ones keep their place until the next tick. If that tick
# falls between the two recoveries, the release starts over, and keeps only its first step's pods.
life: v1
title: new pods that recover a moment later are not stopped
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50]}}
world: {replicas: 10, startup: 90s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 10m40s, pods: {primary: down}}
  - {at: 10m40s, pods: {canary: down}}
  - {at: 11m10s, pods: {primary: up}}
  - {at: 11m13s, pods: {canary: up}}
until: 30m
expect: {promoted: v2, states: [{at: 10m39s, statusWeight: 50, serving: 10}, {at: 11m15s, statusWeight: 50, canaryPods: {above: 2}}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{port: 9898}]}}
