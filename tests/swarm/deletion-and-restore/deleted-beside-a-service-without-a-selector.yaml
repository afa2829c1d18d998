# The selector was handed over before this cluster was built, so the operator has none to save.
life: v1
title: a LoadBalancer that came without a selector selects the target's pods after the Canary is deleted
canary: {revertOnDeletion: true}
timeline:
  - {at: 5m, delete: true}
expect: {serving: 2, states: [{at: 4m, phase: Initialized, serving: 2}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {type: LoadBalancer, ports: [{name: http, port: 80}]}}
