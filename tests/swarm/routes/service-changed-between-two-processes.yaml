# The Service is changed while no operator runs, so no watch tells of it.
life: v1
title: a new process corrects the Service of a waiting Canary that it cannot run
canary: {provider: kubernetes, analysis: {iterations: 2, webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}]}}
hooks: {office: closed}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 1m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
  - {at: 2m, restart: true}
  - {at: 2m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
expect: {primaryWeight: 100, outage: {below: 15s}}
