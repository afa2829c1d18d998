life: v1
title: a number that comes with a rejected config shares its fate, however often it is synced
metrics: {request-success-rate: 50}
rules: [] # the sync keeps idle pods in the target, which they do not allow at rest
timeline:
  - {at: 2m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {pool: "10"}}}
  - {at: 2m, sync: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 8}}}
expect: {phase: Failed, config: {pool: "50"}, never: {primaryPods: 8}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {pool: "50"}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
