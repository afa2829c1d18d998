life: v1
title: a version behind a gate does not grow in an outage
canary: {provider: kubernetes, analysis: {webhooks: [{name: more, type: confirm-traffic-increase, url: 'http://hooks/more'}]}}
world: {replicas: 10, startup: 3s}
timeline:
  - {at: 10s, close: more}
  - {at: 30s, pods: {primary: down}}
  - {at: 35s, deploy: v2}
until: 2m
expect: {canaryPods: 2, never: {canaryPods: {above: 2}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
