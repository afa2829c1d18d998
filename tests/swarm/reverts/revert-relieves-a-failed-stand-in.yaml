life: v1
title: a revert relieves a failed version that serves for a broken primary
timeline:
- {at: 0ms, metrics: {request-success-rate: {versions: {bad: 10}}}}
- {at: 233000ms, canary: cart, deploy: bad}
- {at: 248841ms, canary: cart, pods: {primary: down}}
- {at: 1081111ms, canary: cart, deploy: n1}
expect: {promoted: n1, states: [{at: 18m15s, phase: Progressing}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: test}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: test, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
