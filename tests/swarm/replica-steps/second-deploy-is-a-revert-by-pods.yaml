# Most rules are off, because they know versions only by their images and configs.
life: v1
title: with replica-based steps, a revert with a new chart version keeps the minute of a rollback
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 2m}
hooks: {go: closed}
rules: [no users on pods that do not exist]
timeline:
  - {at: 4m50s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.2}}, spec: {containers: [{name: podinfo, image: "podinfo:v2"}]}}}}}
  - {at: 12m5s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.3}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}}
until: 17m
expect: {states: [{at: 13m10s, serving: 4}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {helm.sh/chart: podinfo-0.1.1}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
