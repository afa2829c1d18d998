# The Service is not pointed at a primary without pods. The invalid edit comes before the primary is back.
life: v1
title: a correction that was withheld before an invalid edit is made after it
canary: {provider: kubernetes, analysis: {iterations: 2}}
timeline:
  - {at: 1m, pods: {primary: down}}
  - {at: 2m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
  - {at: 3m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
  - {at: 4m, pods: {primary: up}}
expect: {states: [{at: 4m15s, primaryWeight: 100}]}
