life: v1
title: maxWeight is lowered below stepWeight, and later releases have that one step
canary: {provider: istio, progressDeadlineSeconds: 600, analysis: {interval: 10s, threshold: 4, maxWeight: 40, stepWeight: 10}}
timeline:
- {at: 30829ms, deploy: v2}
- {at: 63462ms, edit: {analysis: {maxWeight: 5}}}
- {at: 353790ms, deploy: v4}
