life: v1
title: a reverted version is analysed, also if it comes again with a new chart version
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 30s}
timeline:
  - {at: 2m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.2}}, spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}}}}
  - {at: 12m, metrics: {request-success-rate: {versions: {v2: 50, default: 100}}}}
  - {at: 12m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.3}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}}
  - {at: 13m25s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.4}}, spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}}}}
until: 25m
expect: {phase: Failed, promoted: v1, states: [{at: 13m20s, phase: Promoting, promoted: v1}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.1}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
