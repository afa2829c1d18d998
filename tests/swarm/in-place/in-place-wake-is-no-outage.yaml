life: v1
title: a version on trial does not grow while the old pods start from zero
canary: {provider: kubernetes, analysis: {interval: 60s}}
world: {replicas: 10, startup: 3s}
timeline:
  - {at: 130s, scale: 0}
  - {at: 135s, deploy: v2}
  - {at: 139s, pods: {primary: down}}
  - {at: 140s, scale: 10}
until: 4m
expect: {serving: {above: 0}, never: {canaryPods: {above: 4}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
