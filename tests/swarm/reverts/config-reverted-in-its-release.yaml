life: v1
title: a Secret that is changed back cancels its release, and can be released again
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50, 70]}}
timeline:
  - {at: 5m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
  - {at: 7m30s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
  - {at: 20m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
until: 35m
expect: {config: {password: bmV3}, states: [{at: 10m, phase: Succeeded, canaryPods: 0, inSync: Promoted, config: {password: b2xk}}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
