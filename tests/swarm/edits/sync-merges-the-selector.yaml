# During a step the tool's selector is merged with coalmine.dev/serves, which leaves only the new pods.
life: v1
title: a selector that a sync has merged is repaired at once, also while the pods drain
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 4}
metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}
timeline:
  - {at: 0s, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, pauses: [2s]}
  - {at: 150s, deploy: v2}
until: 15m
expect: {phase: Failed, promoted: v1, event: has changed /spec/selector}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
