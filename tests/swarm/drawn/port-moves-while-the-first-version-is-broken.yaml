life: v1
title: the port moves while the first version has no ready pod
seed: 7106030
canary: {provider: istio, progressDeadlineSeconds: 120, analysis: {interval: 60s, threshold: 1, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 2, startup: 3s, broken: v1}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 192461ms, deploy: v2}
- {at: 192461ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{name: web, containerPort: 8082}]}]}}}}}
- {at: 192461ms, edit: {service: {targetPort: 8082}}}
- {at: 324559ms, deploy: v7}
- {at: 324559ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v7", ports: [{name: web, containerPort: 8087}]}]}}}}}
- {at: 324559ms, edit: {service: {targetPort: 8087}}}
until: 1824s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{name: web, containerPort: 8081}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {service: {targetPort: 8081}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: k-of-n k=1 n=8}}}
