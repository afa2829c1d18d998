life: v1
title: the target is scaled up while the Canary initializes, and the first release lowers the replicas
canary: {provider: contour, progressDeadlineSeconds: 60, analysis: {interval: 10s, threshold: 3, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
timeline:
- {at: 759ms, scale: 10}
- {at: 83932ms, deploy: v13}
- {at: 83932ms, scale: 5}
