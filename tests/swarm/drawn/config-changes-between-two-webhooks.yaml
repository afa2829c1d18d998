life: v1
title: a no that was meant for the revision before does not hold the next one
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 60, analysis: {interval: 60s, threshold: 5, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: asked, type: rollout, url: "http://asked/"}, {name: judge, type: rollout, url: "http://judge/"}]}}
timeline:
- {at: 1000ms, close: judge}
- {at: 213419ms, deploy: v2}
- {at: 509936ms, during: asked, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 509936ms, during: asked, metrics: {request-success-rate: 10}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
