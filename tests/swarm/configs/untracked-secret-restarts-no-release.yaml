life: v1
title: a rotated Secret is named, and the annotation that its Event advises keeps later rotations out of the release
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 20, 30, 40, 50]}}
timeline:
  - {at: 5m10s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2', envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 8m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: dDE=}}}
  - {at: 10m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db, annotations: {flagger.app/config-tracking: disabled}}}}
  - {at: 14m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: dDI=}}}
  - {at: 18m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: dDM=}}}
  - {at: 22m10s, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: dDQ=}}}
rules: [weights stay in the step table]  # the others take a rotation that the primary reads at once for an unchecked release
until: 24m
expect: {phase: Succeeded, promoted: v2, config: {password: dDQ=}, event: Secret db has changed}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
