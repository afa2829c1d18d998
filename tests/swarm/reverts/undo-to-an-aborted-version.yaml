life: v1
title: an undo back to an aborted version releases it again
canary: {provider: kubernetes, progressDeadlineSeconds: 420, analysis: {interval: 10s, threshold: 3, maxWeight: 50, stepWeight: 10}}
timeline:
- {at: 32196ms, deploy: v2}
- {at: 113840ms, command: abort}
- {at: 363153ms, deploy: v4}
- {at: 473527ms, undo: canary}
expect: {phase: Succeeded, promoted: v2}
