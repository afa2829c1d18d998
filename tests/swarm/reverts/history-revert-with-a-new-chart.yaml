life: v1
title: a revert is quick although the chart has a new version
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}
world: {replicas: 10, startup: 30s}
timeline:
  - {at: 150s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.2}}, spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}}}}
  - {at: 20m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.3}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}}
until: 25m
expect: {states: [{at: 20m, promoted: v2}, {at: 21m30s, promoted: v1}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.1}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
