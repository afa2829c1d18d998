life: v1
title: a Canary that is deleted before it has seen a resume leaves the Deployment paused
canary: {provider: kubernetes, progressDeadlineSeconds: 240, analysis: {interval: 60s, threshold: 3, maxWeight: 20, stepWeight: 10}}
timeline:
- {at: 701949ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}}
- {at: 918477ms, deploy: v20}
- {at: 1554795ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: false}}}
- {at: 1558308ms, delete: true}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
