life: v1
title: a Service that was taken over follows an undo, and then the fix
canary: {provider: kubernetes, analysis: {interval: 1m, iterations: 1}, service: {targetPort: 8080}}
world: {replicas: 4, startup: 8s}
timeline:
  - {at: 150s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{containerPort: 9090}]}]}}}}}
  - {at: 150s, edit: {service: {targetPort: 9090}}}
  - {at: 15m5s, undo: primary}
  - {at: 18m, deploy: v3}
expect: {promoted: v3, inSync: Promoted, states: [{at: 17m, promoted: v1}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 8080}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 8080}]}}
