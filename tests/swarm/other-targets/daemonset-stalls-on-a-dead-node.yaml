# Three nodes get a pod of 150s one after the other. The deadline is 200s.
life: v1
title: a dead node fails a DaemonSet's promotion one deadline after its last pod
world: {startup: 150s}
timeline:
  - {at: 9m40s, deploy: v2}
  - {at: 19m30s, pods: {primary: dead-node}}
until: 24m
expect: {states: [{at: 21m30s, phase: Promoting}, {at: 23m30s, phase: Failed, alerts: 1}]}
--- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: c, image: "agent:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: agent}, spec: {provider: istio, progressDeadlineSeconds: 200, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: DaemonSet, name: agent}, analysis: {interval: 1m, threshold: 5, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}], alerts: [{name: chat, severity: error, providerRef: {name: chat}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
