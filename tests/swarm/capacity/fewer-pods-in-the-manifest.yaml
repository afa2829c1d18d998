# Production was scaled to 20 pods by hand. The next release is applied with its manifest, which says two.
life: v1
title: a promotion takes no pods from production
timeline:
  - {at: 30s, scale: {primary: 20}}
  - at: 55s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: podinfo}
      spec:
        replicas: 2
        template: {spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}
until: 1h
expect: {promoted: v2, primaryPods: {above: 19}, never: {phase: Failed}}
