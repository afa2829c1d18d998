# The Service is not pointed at a primary without pods. The pause comes before the primary is back.
life: v1
title: a correction that was withheld before a pause is made during it
canary: {provider: kubernetes, analysis: {iterations: 2}}
timeline:
  - {at: 1m, pods: {primary: down}}
  - {at: 2m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
  - {at: 3m, command: pause}
  - {at: 4m, pods: {primary: up}}
expect: {states: [{at: 4m15s, primaryWeight: 100}]}
