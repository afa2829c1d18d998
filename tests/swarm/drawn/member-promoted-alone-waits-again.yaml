life: v1
title: member promoted alone waits again
seed: 17001030
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 2, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {name: queue, interval: 1m, thresholdRange: {max: 500}, templateRef: {name: queue}}]}}
world: {replicas: 4, startup: 3s}
operator: {max-rollouts: 1}
metrics: {request-success-rate: {versions: {v2: 10}}, queue: {versions: {v2: 900}}}
timeline:
- {at: 0ms, metrics: {request-success-rate: {versions: {bad: 10}}}}
- {at: 61000ms, canary: cart, deploy: bad}
- {at: 61583ms, deploy: v2}
- {at: 98365ms, canary: pay, deploy: bad}
- {at: 144161ms, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}}
- {at: 166361ms, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote","at":"noon"}'}}}}
- {at: 290518ms, canary: pay, deploy: n3}
- {at: 392721ms, deploy: v4}
- {at: 735622ms, routes: {primary: 90, canary: 10}}
- {at: 966361ms, deploy: v6}
- {at: 975687ms, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote","at":"noon"}'}}}}
until: 2475s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: team-c}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: team-c, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: pay, namespace: test}, spec: {selector: {matchLabels: {app: pay}}, template: {metadata: {labels: {app: pay}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: pay, namespace: test, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: pay}, service: {port: 80}, analysis: {interval: 20s, threshold: 2, maxWeight: 20, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: queue}, spec: {provider: {type: prometheus, address: "http://prometheus"}, query: 'max(queue{pod=~"{{ pods }}"})'}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
