life: v1
title: the reason of a rollback names a bake time that began before the operator started
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 9m30s, restart: true}
  - {at: 9m45s, command: abort}
until: 20m
expect: {phase: Failed, event: "during its watch: a person asked for it"}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: 10m}}}
