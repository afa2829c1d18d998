life: v1
title: a release repairs a primary that Kubernetes calls available without any pod
canary: {provider: kubernetes, progressDeadlineSeconds: 480, analysis: {interval: 20s, threshold: 2, iterations: 4}}
timeline:
- {at: 73740ms, deploy: v2}
- {at: 105031ms, scale: {primary: 1}}
- {at: 128157ms, pods: {primary: down}}
until: 1628s
expect: {promoted: v2}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
