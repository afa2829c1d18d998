title: a member loses its pods, and later gets a new revision; a paused or watching one follows it
canary:
  - name: web
    annotations: {coalmine.dev/group: checkout, coalmine.dev/watch: 5m}
    analysis: &policy
      interval: 1m
      threshold: 2
      maxWeight: 50
      stepWeight: 10
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
  - name: pay
    annotations: {coalmine.dev/group: checkout, coalmine.dev/watch: 5m}
    analysis: *policy
timeline:
  - {at: 0s, deploy: v2}
  - {at: 3m10s, command: pause, canary: web}
  - {at: 3m30s, pods: {canary: down}, canary: pay}
  - {at: 5m30s, pods: {canary: up}, canary: pay}
  - {at: 6m30s, command: resume, canary: web}
  - {at: 13m30s, deploy: v3, canary: pay}
expect:
  canaries:
    web: &level
      phase: Succeeded
      weights: [10, 20, 30, 0, 10, 20, 30, 40, 50, 100, 0, 10, 20, 30, 40, 50, 100, 0]
      states: [{at: 4m10s, canaryWeight: 0}, {at: 14m10s, canaryWeight: 0}]
    pay: *level
