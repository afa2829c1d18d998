life: v1
title: people are warned when a lost primary comes back with a rejected config
rules: []
until: 600s
expect: {states: [{at: 290s, phase: Failed, config: {color: red}}], config: {color: blue}, event: without an analysis}
timeline:
- {at: 100s, metrics: {request-success-rate: 50}}
- {at: 100s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 300s, delete: Deployment/podinfo-primary}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
