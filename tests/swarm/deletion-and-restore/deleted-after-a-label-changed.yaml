# The saved selector asks for tier=a, which no pod has after the release.
life: v1
title: the Service selects the pods after a Canary is deleted, although a release has changed a label
canary: {revertOnDeletion: true}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 1m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {tier: b}}}}}}
  - {at: 5m, delete: true}
expect: {serving: 2, states: [{at: 4m, phase: Succeeded, serving: 2}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {tier: a}}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo, tier: a}, ports: [{name: http, port: 80}]}}
