life: v1
title: a new process corrects the routes of a Canary that it cannot run
timeline:
  - {at: 1m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
  - {at: 2m, restart: true}
  - {at: 3m, routes: {primary: 50, canary: 50}}
expect: {canaryWeight: 0, outage: {below: 1s}}
