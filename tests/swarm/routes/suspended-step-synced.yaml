life: v1
title: a sync does not give all traffic to the pods of a suspended step
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 50]}}
world: {replicas: 10, startup: 20s}
timeline:
  - {at: 100s, deploy: v2}
  - {at: 200s, suspend: true}
  - {at: 5m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}}
until: 8m
expect: {states: [{at: 299s, serving: 10, statusWeight: 10}, {at: 302s, serving: 10}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
