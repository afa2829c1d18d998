# The canary is scaled to zero during the promotion, and then the primary falls.
life: v1
title: a failed promotion lets everybody into an A/B test
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 180, analysis: {interval: 60s, threshold: 3, iterations: 1, match: [{headers: {x-canary: {exact: "yes"}}}]}}
timeline:
- {at: 234761ms, deploy: v2}
- {at: 408109ms, scale: 0}
- {at: 465188ms, pods: {primary: down}}
