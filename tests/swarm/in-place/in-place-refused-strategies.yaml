life: v1
title: routers, blue/green, A/B tests and mirrors are refused before the takeover
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 0s, edit: {provider: istio}}
  - {at: 20s, edit: {provider: kubernetes, analysis: {iterations: 2, stepWeight: null}}}
  - {at: 40s, edit: {analysis: {match: [{headers: {x-canary: {exact: 'yes'}}}]}}}
  - {at: 60s, edit: {analysis: {iterations: null, stepWeight: 20, match: null, mirror: true}}}
  - {at: 80s, deploy: v2}
until: 2m
expect:
  promoted: ''
  rollout: done
  starts: 10
  event: -primary copy
  states:
    - {at: 19s, event: cannot have a router}
    - {at: 39s, event: cannot have blue/green}
    - {at: 59s, event: cannot have an A/B test}
    - {at: 79s, event: cannot have a mirror}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
