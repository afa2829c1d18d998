life: v1
title: users whom a group calls back wait a minute for the pods that a person has asked for
canary: {provider: kubernetes, progressDeadlineSeconds: 120, analysis: {interval: 20s, threshold: 3, maxWeight: 20, stepWeight: 10}}
timeline:
- {at: 80000ms, canary: cart, deploy: n2}
- {at: 80996ms, deploy: v2}
- {at: 123042ms, scale: {primary: 9}}
- {at: 123042ms, pods: {primary: 2}}
- {at: 137001ms, metrics: {request-success-rate: 10}}
- {at: 446722ms, deploy: v4}
- {at: 446722ms, canary: cart, deploy: n3}
expect: {canaries: {podinfo: {phase: Failed, primaryPods: 9, canaryPods: 0}}, states: [{at: 210s, serving: 4}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: team-b}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: team-b, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 20s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
