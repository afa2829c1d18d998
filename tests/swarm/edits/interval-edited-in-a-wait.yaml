life: v1
title: the interval is raised while a check gathers
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s, traffic: 30}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 18m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {analysis: {interval: 5m}}}}
until: 2h
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=30m}}}
