# The tick waits half a minute for a load test when Helm upgrades the Service.
life: v1
title: a selector is repaired while the tick waits for a webhook
canary:
  provider: kubernetes
  analysis:
    interval: 1m
    iterations: 2
    webhooks: [{name: load, url: "http://hook/load", timeout: 50s}]
hooks: {load: {status: 200, takes: 30s}}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 150s, during: load, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, by: helm, pauses: [1h]}
until: 15m
expect:
  promoted: v2
  event: "helm has changed /spec/selector of Service podinfo.test. Users reach the wrong pods or none until the operator has restored it. To end this, remove the object from the chart"
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
