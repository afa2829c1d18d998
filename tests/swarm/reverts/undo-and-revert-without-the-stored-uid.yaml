# Flagger's profile stores no UID. The undo restores the template, but not the copy of the config.
life: v1
title: the revert after an undo of the primary restores its config without the stored UID
rules: []
timeline:
  - {at: 30s, restart: {profile: flagger-1.44}}
  - {at: 40s, replace: true}
  - {at: 1m, deploy: v2}
  - {at: 1m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 5m, away: 1m}
  - {at: 5m5s, undo: primary}
  - {at: 5m10s, deploy: v1}
  - {at: 5m10s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
  - {at: 5m40s, restart: {profile: default}}
expect: {promoted: v1, config: {color: red}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
