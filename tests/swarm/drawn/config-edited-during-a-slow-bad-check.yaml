life: v1
title: a bad check that began before an edit does not count for the new config
canary: {service: null, provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 2, maxWeight: 10, stepWeight: 10, webhooks: [{name: slow, type: rollout, url: "http://slow/", timeout: 5m}]}}
metrics: {request-success-rate: {versions: {v2: 10}}}
hooks: {slow: {status: 200, takes: 85s}}
timeline:
- {at: 239577ms, deploy: v2}
- {at: 411947ms, metrics: {request-success-rate: {versions: {w1: 10}}}}
- {at: 411947ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
