life: v1
title: one Secret is away while another is rotated
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: api}, data: {password: eA==}}}
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: api}}, {secretRef: {name: db}}]}]}}}}}
  - {at: 20m, delete: Secret/api}
  - {at: 25m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 45m, apply: {apiVersion: v1, kind: Secret, metadata: {name: api}, data: {password: eA==}}}
until: 70m
expect: {event: lacks Secret api, inSync: Promoted, config: {password: bmV3}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
