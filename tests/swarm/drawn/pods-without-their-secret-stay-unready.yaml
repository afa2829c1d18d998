life: v1
title: pods that lack a Secret start only with it
canary: {provider: istio, progressDeadlineSeconds: 300, analysis: {interval: 10s, threshold: 3, iterations: 2}}
timeline:
- {at: 33008ms, delete: Secret/db}
- {at: 344154ms, deploy: v8}
- {at: 359534ms, deploy: v4}
- {at: 388021ms, pods: {canary: up}}
- {at: 970877ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
