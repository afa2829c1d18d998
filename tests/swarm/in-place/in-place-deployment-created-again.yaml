life: v1
title: a version that was never judged is not called a success
canary: {provider: kubernetes, analysis: {interval: 60s, threshold: 3, alerts: [{name: chat, severity: info, providerRef: {name: chat}}]}}
world: {replicas: 4, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 210s, delete: Deployment/podinfo}
  - {at: 211s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 4, selector: {matchLabels: {app: podinfo}}, template: {metadata: {labels: {app: podinfo}}, spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}}}
until: 8m
expect: {alert: has rolled out without a verdict, alerts: 3}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
