life: v1
title: a rotated Secret does not release a version whose partner was reverted
canary: {provider: kubernetes, progressDeadlineSeconds: 360, analysis: {interval: 60s, threshold: 5, iterations: 2}}
timeline:
- {at: 211000ms, canary: cart, deploy: n2}
- {at: 211511ms, deploy: v2}
- {at: 319265ms, metrics: {request-success-rate: 10}}
- {at: 559553ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 581256ms, canary: cart, deploy: n1}
until: 4200s
expect: {canaries: {podinfo: {phase: Failed, promoted: v1}}, event: which was reverted}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: team-c}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: team-c, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 30s, threshold: 2, maxWeight: 10, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/rollback: at-once, coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
