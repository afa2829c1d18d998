life: v1
title: the port moves during a slow takeover
seed: 9102353
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 4, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 4, startup: 166s}
timeline:
- {at: 32209ms, deploy: v2}
- {at: 32209ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{name: web, containerPort: 8082}]}]}}}}}
- {at: 32209ms, edit: {service: {targetPort: 8082}}}
until: 1532s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{name: web, containerPort: 8081}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {service: {targetPort: 8081}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once}}}
