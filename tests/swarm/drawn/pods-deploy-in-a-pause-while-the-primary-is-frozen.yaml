life: v1
title: by pods, traffic stays off a deploy while the primary cannot be written
canary: {provider: kubernetes, progressDeadlineSeconds: 480, analysis: {interval: 10s, threshold: 5, maxWeight: 30, stepWeight: 10, webhooks: [{name: freeze, type: confirm-promotion, url: "http://freeze/"}]}}
timeline:
- {at: 46656ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 78227ms, fail: update Deployment/podinfo-primary, status: 403, for: 5m}
- {at: 88010ms, command: pause}
- {at: 104878ms, delete: Secret/db}
- {at: 108887ms, deploy: v3}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
