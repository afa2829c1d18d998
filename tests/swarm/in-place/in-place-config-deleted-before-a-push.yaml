life: v1
title: a config that is deleted just before a push is named after the rejection
canary: {provider: kubernetes, analysis: {alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 4, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 4m, delete: Secret/cert}
  - {at: 8m, deploy: v2}
  - {at: 10m, deploy: v1}
until: 11m
expect: {promoted: v1, alert: 'Secret cert has gone, and the rollback has not restored it'}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: cert}, data: {crt: b2xk}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {volumes: [{name: cert, secret: {secretName: cert, optional: true}}], containers: [{name: podinfo, image: 'podinfo:v1'}]}}}}
