life: v1
title: restarts that the old version has too fail no check
canary: {analysis: {interval: 1m, threshold: 1, stepWeights: [10, 25]}}
world: {replicas: 6}
timeline:
  - {at: 270s, deploy: v2}
  - {at: 20m10s, pods: {canary: crash-one, primary: crash-one}}
  - {at: 40m10s, pods: {canary: crash-one, primary: crash-one}}
  - {at: 45m, command: approve}
until: 1h
expect: {promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: 25=manual}}}
