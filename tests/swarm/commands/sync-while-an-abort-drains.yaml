life: v1
title: a selector is restored while the pods of an aborted version drain
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 60, analysis: {interval: 60s, threshold: 4, iterations: 4}}
timeline:
- {at: 71629ms, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, by: kustomize-controller, pauses: [20s], until: 1085000ms}
- {at: 185363ms, deploy: v2}
- {at: 359902ms, command: abort}
expect: {phase: Failed}
