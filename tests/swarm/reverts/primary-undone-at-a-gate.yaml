life: v1
title: the Services follow an undo while the fix waits
canary: {analysis: {interval: 1m, stepWeights: [50], webhooks: [{name: gate, type: confirm-rollout, url: "http://hooks.test/gate"}]}, service: {targetPort: 8080}}
world: {replicas: 4, startup: 8s}
timeline:
  - {at: 150s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{containerPort: 9090}]}]}}}}}
  - {at: 150s, edit: {service: {targetPort: 9090}}}
  - {at: 12m, close: gate}
  - {at: 13m, deploy: v3}
  - {at: 15m5s, undo: primary}
expect: {phase: Waiting, promoted: v1}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 8080}]}]}}}}
