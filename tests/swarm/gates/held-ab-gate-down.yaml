life: v1
title: an A/B test at a gate that is down stays Held, also after a pause
canary: {provider: istio, analysis: {interval: 1m, threshold: 3, iterations: 2, match: [{headers: {x: {exact: "y"}}}], webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
world: {replicas: 4, traffic: 80}
hooks: {office: 503}
timeline: [{at: 2m, deploy: v2}, {at: 45m10s, command: pause}, {at: 47m10s, command: resume}]
until: 55m
expect: {states: [{at: 40m30s, held: GateDown}, {at: 41m30s, held: GateDown}, {at: 42m30s, held: GateDown}, {at: 43m30s, held: GateDown}, {at: 53m30s, held: GateDown}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: "threshold gather=100"}}}
