life: v1
title: deleting the Canary ends the longer wait after a second deploy
canary: {provider: kubernetes, revertOnDeletion: true, analysis: {interval: 1m, threshold: 3, stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: "http://gate/go"}]}}
world: {replicas: 8, startup: 2m}
hooks: {go: closed}
timeline:
  - {at: 4m50s, deploy: v2}
  - {at: 12m, pods: {primary: 4}}
  - {at: 12m5s, deploy: v3}
  - {at: 12m30s, delete: true}
until: 19m
expect: {serving: 8, states: [{at: 13m30s, phase: Terminating}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
