life: v1
title: users who return do not bring back the pods that the Canary has given up
canary: {analysis: {interval: 1m, stepWeights: [10, 20, 30]}}
world: {replicas: 8}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 250s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/replicas: "2"}}}}
  - {at: 320s, command: abort}
expect: {phase: Failed, primaryPods: 2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/replicas: "8"}}}
