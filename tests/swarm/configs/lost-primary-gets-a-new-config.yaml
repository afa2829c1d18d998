life: v1
title: people are warned when a lost primary comes back with a config that was just edited
rules: []
until: 600s
expect: {config: {color: blue}, event: without an analysis}
timeline:
- {at: 100s, away: 60s}
- {at: 110s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 120s, delete: Deployment/podinfo-primary}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
