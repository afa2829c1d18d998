life: v1
title: the first version cannot start with its config, and the config is repaired
timeline:
  - {at: 0s, pods: {primary: down}}
  - {at: 15m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {database: right}}}
  - {at: 16m, pods: {primary: up}}
until: 20m
expect: {phase: Initialized, config: {database: right}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {database: wrong}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
