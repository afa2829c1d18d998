life: v1
title: a restart does not release an aborted version
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 190s, command: abort}
  - {at: 7m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}}}
until: 12m
expect: {phase: Failed, promoted: v1, serving: 4, rollout: failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{port: 80}]}}
