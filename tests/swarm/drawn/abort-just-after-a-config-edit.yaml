life: v1
title: an abort just after an edit of a config is answered once, and the edit waits
canary: {provider: contour, progressDeadlineSeconds: 480, analysis: {interval: 10s, threshold: 2, iterations: 1, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: asked, type: confirm-promotion, url: "http://asked/"}]}}
timeline:
- {at: 35327ms, deploy: v2}
- {at: 50056ms, during: asked, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
- {at: 50056ms, during: asked, metrics: {request-success-rate: 10}}
- {at: 64310ms, command: abort}
expect: {phase: Failed, inSync: Rejected, event: wait for a release or a retry, never: {event: Nothing to abort}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
