life: v1
title: in place, the guard goes after a rollback under a changed config
seed: 9100530
canary: {provider: kubernetes, progressDeadlineSeconds: 540, analysis: {interval: 20s, threshold: 2, maxWeight: 60, stepWeight: 10}}
world: {replicas: 4, startup: 2s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
- {at: 78000ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: green}}}
- {at: 78466ms, deploy: v2}
- {at: 223571ms, scale: {canary: 7}}
- {at: 223571ms, pods: {canary: 2}}
- {at: 231572ms, metrics: {request-success-rate: 10}}
- {at: 245169ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
- {at: 257867ms, guard: gone}
- {at: 290054ms, deploy: v21}
- {at: 461276ms, guard: back}
until: 1961s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
