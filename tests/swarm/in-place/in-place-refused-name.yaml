life: v1
title: a name that leaves no room for the hash is refused
canary: {provider: kubernetes, targetRef: {name: a-deployment-whose-name-is-too-long-for-its-pods}}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
until: 1m
expect:
  promoted: ''
  rollout: done
  starts: 10
  event: more than 46 characters
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: a-deployment-whose-name-is-too-long-for-its-pods}, spec: {replicas: 5, selector: {matchLabels: {app: long}},
  template: {metadata: {labels: {app: long}}, spec: {containers: [{name: c, image: 'app:w1'}]}}}}
