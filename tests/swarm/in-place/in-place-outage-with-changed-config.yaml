life: v1
title: in an outage with a changed config, all old pods stay beside the full set
canary: {provider: kubernetes, analysis: {interval: 60s}}
world: {replicas: 8, startup: 3s}
timeline:
  - {at: 130s, pods: {primary: down}}
  - {at: 134s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 135s, deploy: v2}
until: 8m
expect:
  promoted: v2
  states:
    - {at: 145s, canaryPods: 8, primaryPods: 8, rollout: waiting}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
