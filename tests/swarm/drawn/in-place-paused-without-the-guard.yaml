life: v1
title: in place, the guard is gone during a pause and a second deploy
seed: 9102390
canary: {provider: kubernetes, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 3, maxWeight: 10, stepWeight: 10}}
world: {replicas: 3, startup: 3s}
timeline:
- {at: 32336ms, deploy: v2}
- {at: 38516ms, guard: gone}
- {at: 45119ms, command: pause}
- {at: 51570ms, command: retry}
- {at: 67925ms, deploy: v3}
- {at: 334195ms, guard: back}
- {at: 418119ms, deploy: v21}
- {at: 1758316ms, scale: 3}
- {at: 1858316ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
until: 3358s
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
