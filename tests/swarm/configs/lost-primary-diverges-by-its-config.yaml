life: v1
title: InSync is Reverted for the promoted config, and Diverged while a lost primary runs a rejected one
timeline:
  - {at: 50s, metrics: {request-success-rate: 50}}
  - {at: 1m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 3m, apply: &promoted {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
  - {at: 5m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: green}}}
  - {at: 8m, delete: Deployment/podinfo-primary}
  - {at: 9m, restart: true}
  - {at: 11m, metrics: {request-success-rate: 100}}
  - {at: 11m, apply: *promoted}
until: 20m
expect:
  config: {color: red}
  inSync: Promoted
  states:
    - {at: 4m, inSync: Reverted}
    - {at: 7m, inSync: Rejected, config: {color: red}}
    - {at: 10m, inSync: Diverged, config: {color: green}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
