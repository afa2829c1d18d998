# v2 reaches the primary, and the status never says so. After the push of v3, the revert to v1 is therefore a release, and somebody aborts it.
life: v1
title: an edited config does not release an aborted revert
canary: {analysis: {iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}]}}
timeline:
  - {at: 31s, deploy: v2}
  - {at: 81s, fail: update Canary, times: 1}
  - {at: 97s, deploy: v3}
  - {at: 107s, deploy: v1}
  - {at: 135s, command: abort}
  - {at: 10m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
expect: {phase: Failed, promoted: v2, config: {color: red}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
