life: v1
title: a refused repair of a suspended Canary's Service is reported, and tried again
timeline:
  - {at: 1m, suspend: true}
  - {at: 2m, fail: update Service, for: 1m}
  - {at: 2m5s, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}}
until: 5m
expect: {event: service podinfo update error, states: [{at: 2m59s, serving: 0}, {at: 3m15s, serving: 2}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
