life: v1
title: a state without a size falls back to the pods that served
rules: []
until: 10m
canary: {provider: kubernetes, analysis: {stepWeights: [10, 50]}}
expect: {primaryPods: 10}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 1, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/state: '{"v":1,"pods":10}'}}}
