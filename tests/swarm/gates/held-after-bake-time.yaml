life: v1
title: a gate that closes in the bake time stays Held, also after a pause
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
world: {replicas: 4, traffic: 80}
hooks: {office: 200}
timeline: [{at: 2m, deploy: v2}, {at: 12m, close: office}, {at: 45m10s, command: pause}, {at: 47m10s, command: resume}]
until: 55m
expect: {states: [{at: 40m30s, held: Gate}, {at: 41m30s, held: Gate}, {at: 42m30s, held: Gate}, {at: 43m30s, held: Gate}, {at: 53m30s, held: Gate}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: "threshold gather=100", coalmine.dev/watch: 5m}}}
