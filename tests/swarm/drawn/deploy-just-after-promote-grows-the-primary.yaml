life: v1
title: deploy just after promote grows the primary
seed: 16000505
canary: {provider: contour, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 2, iterations: 3, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 3, startup: 15s}
metrics: {request-success-rate: {versions: {v2: none}}}
timeline:
- {at: 38545ms, deploy: v2}
- {at: 38545ms, scale: 7}
- {at: 38545ms, metrics: {request-success-rate: {error: starting}}}
- {at: 93340ms, command: promote}
- {at: 93345ms, request: 18, deploy: v5}
- {at: 706053ms, routes: {primary: 20, canary: 80}}
- {at: 1238545ms, metrics: {request-success-rate: 100}}
until: 2738s
