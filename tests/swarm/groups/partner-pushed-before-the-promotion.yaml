life: v1
title: a member waits for a partner that is pushed after its last step
canary: {analysis: {interval: 20s, maxWeight: 10, stepWeight: 10}}
metrics: {request-success-rate: {versions: {w3: 10}}}
timeline:
  - {at: 130s, deploy: v2}
  - {at: 175s, canary: other, deploy: w3}
expect: {phase: Failed, promoted: v1, states: [{at: 174s, phase: Progressing, canaryWeight: 10}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:w1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80}, analysis: {interval: 1m, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other, annotations: {coalmine.dev/group: shop}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
