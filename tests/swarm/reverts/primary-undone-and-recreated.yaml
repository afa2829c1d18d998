life: v1
title: the Services follow an undo although the port has no name
canary: {analysis: {interval: 1m, stepWeights: [50]}, service: {targetPort: 8080}}
world: {replicas: 4, startup: 8s}
timeline:
  - {at: 150s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{containerPort: 9090}]}]}}}}}
  - {at: 150s, edit: {service: {targetPort: 9090}}}
  - {at: 15m5s, undo: primary}
expect: {promoted: v1, inSync: Diverged}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}, template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{containerPort: 8080}]}]}}}}
