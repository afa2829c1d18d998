life: v1
title: a version that a person has selected in a suspended release keeps the traffic
canary: {provider: kubernetes, analysis: {iterations: 20}}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 85s, suspend: true}
  - {at: 2m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
  - {at: 3m, delete: true}
expect: {applied: v2, primaryPods: 0, serving: 2}
