life: v1
title: a revert after an undo restores the config, and starts pods that read it
canary: {analysis: {interval: 1m, stepWeights: [50]}}
world: {replicas: 4}
timeline:
  - {at: 150s, deploy: v2}
  - {at: 150s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 15m5s, undo: primary}
  - {at: 18m5s, deploy: v1}
  - {at: 18m5s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}}
expect: {promoted: v1, config: {color: red}, inSync: Promoted, starts: 28, states: [{at: 17m, config: {color: blue}, starts: 20}]}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
