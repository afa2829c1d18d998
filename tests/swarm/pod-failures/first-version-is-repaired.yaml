life: v1
title: the first version never becomes ready, and a repair is pushed
timeline:
  - at: 15m
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: podinfo}
      spec: {template: {metadata: {labels: {test/ready: 'yes'}}, spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}
until: 20m
expect: {promoted: v2, serving: 2}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {labels: {test/ready: never}}}}}
