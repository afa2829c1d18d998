life: v1
title: coalmine.dev/replicas wins over a stored size
rules: []
until: 10m
expect: {primaryPods: 3}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 0, template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/replicas: "3", coalmine.dev/state: '{"v":1,"replicas":10}'}}}
