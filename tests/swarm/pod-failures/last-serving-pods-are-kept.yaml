# Without a router, only the Service's selector tells that the target's pods serve.
life: v1
title: pods that a deploy tool's selector has given all users are not stopped while the primary is down
canary: {provider: kubernetes, analysis: {interval: 10s, threshold: 4, iterations: 10}}
world: {startup: 10s}
timeline:
  - {at: 25s, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, until: 15m}
  - {at: 32s, pods: {primary: down}}
  - {at: 33s, deploy: v2}
  - {at: 95s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
expect: {promoted: v2, states: [{at: 115s, serving: 2}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
