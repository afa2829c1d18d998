life: v1
title: the target's own replicas win over a stored size
rules: []
until: 10m
canary: {provider: kubernetes, analysis: {stepWeights: [10, 50]}}
expect: {primaryPods: 3}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 3, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/state: '{"v":1,"replicas":10}'}}}
