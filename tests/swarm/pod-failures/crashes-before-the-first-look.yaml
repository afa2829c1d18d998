life: v1
title: a version that crashes only before it is seen ready is still starting
canary: {service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}, provider: gatewayapi:v1, progressDeadlineSeconds: 540, analysis: {interval: 20s, threshold: 4, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}]}}
timeline:
- {at: 63663ms, deploy: v2}
- {at: 94179ms, pods: {canary: crash}}
- {at: 114179ms, pods: {canary: crash}}
- {at: 134179ms, pods: {canary: crash}}
- {at: 154179ms, pods: {canary: crash}}
- {at: 174179ms, pods: {canary: crash}}
expect: {promoted: v2}
