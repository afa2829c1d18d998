life: v1
title: a sync does not give the traffic to the rejected version of a suspended Canary
metrics: {request-success-rate: {versions: {v2: 50}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 4m, suspend: true}
  - {at: 5m, scale: 3}
  - {at: 6m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}}
until: 8m
expect: {phase: Failed, states: [{at: 6m2s, serving: 2, canaryPods: 3}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
