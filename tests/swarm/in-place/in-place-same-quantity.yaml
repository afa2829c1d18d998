life: v1
title: a quantity that is spelt differently starts no release
canary: {provider: kubernetes}
world: {replicas: 4, startup: 3s}
timeline:
  - {at: 35s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', resources: {limits: {memory: '1073741824'}}}]}}}}}
  - {at: 40s, scale: 6}
until: 3m
expect: {rollout: done, starts: 6, serving: 6, inSync: Promoted, never: {phase: Progressing}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', resources: {limits: {memory: '1Gi'}}}]}}}}
