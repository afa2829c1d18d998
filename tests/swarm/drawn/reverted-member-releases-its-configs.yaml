life: v1
title: a reverted member releases its configs while a partner waits with a new version
canary: {provider: istio, progressDeadlineSeconds: 300, analysis: {interval: 10s, threshold: 1, iterations: 4, match: [{headers: {x-canary: {exact: "yes"}}}]}}
timeline:
- {at: 23931ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 33000ms, canary: cart, deploy: n2}
- {at: 33303ms, deploy: v2}
- {at: 65903ms, canary: pay, deploy: bad}
- {at: 81776ms, command: abort}
- {at: 193883ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 815555ms, canary: cart, deploy: n3}
- {at: 2700000ms, deploy: v1}
- {at: 2700000ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: team-c}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: team-c, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c', coalmine.dev/git-path: app, coalmine.dev/git-secret: cart}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 30s, threshold: 2, maxWeight: 10, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: pay, namespace: test}, spec: {selector: {matchLabels: {app: pay}}, template: {metadata: {labels: {app: pay}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: pay, namespace: test, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c', coalmine.dev/git-path: app, coalmine.dev/git-secret: pay}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: pay}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
