life: v1
title: a new process corrects the Service of a Canary that it cannot run
canary: {provider: kubernetes, analysis: {iterations: 2}}
timeline:
  - {at: 1m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
  - {at: 2m, restart: true}
  - {at: 3m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
expect: {primaryWeight: 100, outage: {below: 1s}}
