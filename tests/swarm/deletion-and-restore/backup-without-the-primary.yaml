life: v1
title: a lost primary gets the stored size although its first creation fails, and people are warned
rules: []
until: 10m
canary: {analysis: {alerts: [{name: team, severity: warn, providerRef: {name: chat}}]}}
expect: {primaryPods: 6, promoted: v2, event: without an analysis, alert: without an analysis}
timeline:
- {at: 0s, fail: create Deployment, for: 30s}
- {at: 15s, restart: true}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 0, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/state: '{"v":1,"memory":128,"replicas":6,"pods":3}'}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, address: 'http://chat/', channel: team}}
