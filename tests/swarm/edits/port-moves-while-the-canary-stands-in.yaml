# The canary stands in for a primary without pods, and the next push moves the port again.
life: v1
title: the Service of a canary that stands in follows its pods
canary: {provider: kubernetes, progressDeadlineSeconds: 300, analysis: {interval: 20s, threshold: 5, maxWeight: 30, stepWeight: 10}}
world: {replicas: 12, startup: 15s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 70s, pods: {primary: down}}
- {at: 71s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{containerPort: 8082}]}]}}}}}
- {at: 71s, edit: {service: {targetPort: 8082}}}
- {at: 6m5s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v8", ports: [{containerPort: 8088}]}]}}}}}
- {at: 6m5s, edit: {service: {targetPort: 8088}}}
- {at: 7m13s, pods: {primary: up}}
expect: {states: [{at: 6m10s, statusWeight: 100}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 8081}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {service: {targetPort: 8081}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
