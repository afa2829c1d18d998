# Most rules are off, because they know versions only by their images and configs.
life: v1
title: a new chart version of what production runs is no revert, even the second time
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50]}}
world: {replicas: 2}
rules: [no users on pods that do not exist]
timeline:
  - {at: 2m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.2}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}}
  - {at: 10m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.3}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}}
until: 18m
expect: {phase: Succeeded, never: {event: without analysis}, states: [{at: 12m30s, canaryWeight: 25}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.1}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
