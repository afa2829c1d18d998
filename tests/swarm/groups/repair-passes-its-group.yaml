life: v1
title: the repair of a member that is down does not wait for the approval of another
canary: {provider: kubernetes, analysis: {interval: 1m, iterations: 3}}
timeline:
  - {at: 5m, canary: front, deploy: f2}
  - {at: 19m, canary: podinfo, pods: {primary: down}}
  - {at: 20m, canary: podinfo, deploy: v2}
until: 70m
expect: {canaries: {podinfo: {promoted: v2}, front: {promoted: f1}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: front}, spec: {selector: {matchLabels: {app: front}}, template: {metadata: {labels: {app: front}}, spec: {containers: [{name: c, image: "front:f1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: front, annotations: {coalmine.dev/group: shop, coalmine.dev/step-lengths: 25=manual}}, spec: {provider: istio, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: front}, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}}
