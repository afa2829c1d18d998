life: v1
title: with Recreate, a version that a person promotes gets all users at once
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 360, analysis: {interval: 20s, threshold: 1, maxWeight: 20, stepWeight: 10}}
timeline:
- {at: 893981ms, deploy: v6}
- {at: 911348ms, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/command: '{"command":"promote","at":"noon"}'}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate, rollingUpdate: null}}}
