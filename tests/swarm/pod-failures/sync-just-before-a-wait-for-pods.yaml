# One upgrade writes the Service and the Deployment, just after a pod of the canary became ready.
life: v1
title: the selector is repaired before the operator waits for the primary's pods
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 30s}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 270200ms, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo, coalmine.dev/serves: null}}}}
  - {at: 270230ms, deploy: v3}
until: 20m
expect: {states: [{at: 273s, serving: {above: 2}}, {at: 295s, serving: {above: 2}}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
