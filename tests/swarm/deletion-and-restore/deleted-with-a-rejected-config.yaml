life: v1
title: a rejected config gets no traffic, and its pods are replaced after the revert
timeline:
  - {at: 1m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: b}}}
  - {at: 85s, command: abort}
  - {at: 5m, delete: true}
  - {at: 10m, restart: true}
  - {at: 20m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}}
expect: {primaryPods: 0, serving: 2, starts: 10, states: [{at: 19m, primaryPods: 2, serving: 2, starts: 8}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
