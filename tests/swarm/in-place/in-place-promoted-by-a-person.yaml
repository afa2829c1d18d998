life: v1
title: a promotion without its checks is not called a completed analysis
canary: {provider: kubernetes, analysis: {interval: 1m, alerts: [{name: chat, severity: info, providerRef: {name: chat}}]}}
timeline: [{at: 130s, deploy: v2}, {at: 150s, command: promote}]
until: 5m
expect: {promoted: v2, alert: Canary analysis was skipped}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
