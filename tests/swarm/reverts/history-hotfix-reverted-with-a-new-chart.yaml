life: v1
title: a hotfix that replaced a promotion is reverted during its own, with a new chart version
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 30s}
timeline:
  - {at: 2m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.2}}, spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}}}}
  - {at: 6m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.3}}, spec: {containers: [{name: podinfo, image: "podinfo:v3"}]}}}}}
  - {at: 6m14s, command: promote}
  - {at: 7m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.4}}, spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}}}}
until: 13m
expect: {phase: Succeeded, states: [{at: 6m5s, phase: Promoting}, {at: 7m5s, phase: Promoting, promoted: v3}, {at: 8m25s, promoted: v2}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.1}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
