life: v1
title: without a surge, a changed config allows one extra pod, also while a replaced version serves
seed: 94000280
canary: {provider: kubernetes, progressDeadlineSeconds: 240, analysis: {interval: 60s, threshold: 1, maxWeight: 40, stepWeight: 10}}
world: {replicas: 3, startup: 15s}
timeline:
- {at: 193000ms, pods: {primary: down}}
- {at: 194390ms, deploy: v2}
- {at: 236387ms, delete: ReplicaSet/primary}
- {at: 359785ms, deploy: v10}
- {at: 446883ms, deploy: v8}
- {at: 522080ms, command: abort}
- {at: 597348ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 610973ms, undo: canary}
- {at: 828671ms, pods: {primary: up}}
until: 2328s
expect: {never: {pods: {above: 4}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
