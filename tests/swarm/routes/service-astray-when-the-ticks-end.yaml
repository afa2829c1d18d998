# The Service cannot be corrected while the primary is down. Then the release ends, and a spec that cannot be run gets no more ticks.
life: v1
title: a Service is corrected after the last tick of a spec that cannot be run
canary: {provider: kubernetes, progressDeadlineSeconds: 120, analysis: {interval: 10s, threshold: 2, iterations: 4}}
timeline:
- {at: 29000ms, pods: {primary: down}}
- {at: 30719ms, deploy: v2}
- {at: 53932ms, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
- {at: 94774ms, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/metric-error-budget: ten minutes}}}}
- {at: 169226ms, deploy: v8}
- {at: 230245ms, pods: {primary: up}}
