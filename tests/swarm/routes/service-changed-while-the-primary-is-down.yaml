# The Service is not pointed at a primary without pods. No regular tick writes it during the pause.
life: v1
title: a Service is put right during a pause once the primary is back
canary: {provider: kubernetes, analysis: {iterations: 2}}
timeline:
  - {at: 1m, pods: {primary: down}}
  - {at: 2m, command: pause}
  - {at: 3m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
  - {at: 4m, pods: {primary: up}}
expect: {states: [{at: 4m15s, primaryWeight: 100}]}
