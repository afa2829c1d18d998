life: v1
title: only the image is reverted, so the config that came with it is still released
canary: {provider: istio, progressDeadlineSeconds: 60, analysis: {interval: 20s, threshold: 3, maxWeight: 20, stepWeight: 10, webhooks: [{name: asked, type: confirm-promotion, url: "http://asked/"}]}}
world: {replicas: 3, startup: 11s}
timeline:
- {at: 63243ms, deploy: v2}
- {at: 93707ms, during: asked, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 183208ms, deploy: v1}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
