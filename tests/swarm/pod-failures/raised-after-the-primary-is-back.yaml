# The canary stood in for the primary before this release began. Then somebody gives it more than maxWeight.
life: v1
title: a foreign weight is corrected also after the primary was lost
canary: {provider: istio, progressDeadlineSeconds: 100, analysis: {interval: 20s, threshold: 4, maxWeight: 20, stepWeight: 10}}
timeline:
- {at: 65000ms, pods: {primary: down}}
- {at: 66760ms, deploy: v2}
- {at: 99249ms, command: abort}
- {at: 658587ms, deploy: v8}
- {at: 666726ms, pods: {primary: up}}
- {at: 696245ms, routes: {primary: 30, canary: 70}}
