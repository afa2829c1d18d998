life: v1
title: a deletion during a repair stops no old pod whose config has changed
canary: {provider: kubernetes, progressDeadlineSeconds: 240, analysis: {interval: 60s, threshold: 5, maxWeight: 60, stepWeight: 10}}
timeline:
- {at: 2181346ms, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: violet}}}
- {at: 3873337ms, pods: {primary: down}}
- {at: 3917471ms, deploy: v11}
- {at: 3936371ms, delete: true}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/window: 'Thu 0-1'}}}
