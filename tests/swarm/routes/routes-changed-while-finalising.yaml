# All users are back on the primary, and somebody sends 60 % to the canary again.
life: v1
title: routes are put right until the release is over
canary: {provider: istio, progressDeadlineSeconds: 480, analysis: {interval: 60s, threshold: 1, iterations: 1}}
timeline:
- {at: 200272ms, deploy: v2}
- {at: 481491ms, routes: {primary: 40, canary: 60}}
- {at: 489384ms, scale: {primary: 1}}
