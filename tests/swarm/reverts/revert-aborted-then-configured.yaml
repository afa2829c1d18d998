# The primary is down, so the revert to v1 is a release, which somebody aborts. A later edit of the config is a release of its own.
life: v1
title: an abort of the version that the primary runs does not hold later configs
canary: {progressDeadlineSeconds: 60, analysis: {threshold: 1}}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 37s, deploy: v2}
  - {at: 56s, pods: {primary: down}}
  - {at: 89s, deploy: v1}
  - {at: 92s, command: abort}
  - {at: 4m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
expect: {promoted: v1, config: {color: blue}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
