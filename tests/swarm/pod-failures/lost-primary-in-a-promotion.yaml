life: v1
title: people are warned when a primary that is lost in a promotion comes back with the next version
canary: {analysis: {alerts: [{name: team, severity: warn, providerRef: {name: chat}}]}}
world: {startup: 60s}
rules: []
until: 1200s
expect: {states: [{at: 320s, phase: Promoting, promoted: v2}, {at: 345s, promoted: v3}], alert: without an analysis}
timeline:
- {at: 200s, deploy: v2}
- {at: 325s, deploy: v3}
- {at: 326s, delete: Deployment/podinfo-primary}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, address: 'http://chat/', channel: team}}
