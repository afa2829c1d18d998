life: v1
title: a primary without users follows the replicas of its target at the second change
world: {replicas: 2, startup: 188s}
timeline:
- {at: 61000ms, scale: {primary: 13}}
- {at: 62711ms, deploy: v2}
- {at: 182501ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
expect: {primaryPods: 2, promoted: v2, states: [{at: 3m, primaryPods: 13}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
