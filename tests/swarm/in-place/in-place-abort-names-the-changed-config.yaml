life: v1
title: the alert after an abort names the config that has changed
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 25, 50], alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 8, startup: 20s}
timeline:
  - {at: 310s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {flag: bad}}}
  - {at: 310s, deploy: v2}
  - {at: 490s, command: abort}
until: 12m
expect: {promoted: v1, alert: ConfigMap settings has changed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {flag: first}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, envFrom: [{configMapRef: {name: settings}}], image: 'podinfo:v1'}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{port: 80}]}}
