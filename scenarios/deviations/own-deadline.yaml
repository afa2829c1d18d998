# The pods of v2 never start. Just before its deadline the team pushes the fix, whose pods need 90 seconds.
title: "own-deadline: a fix is not rolled back for the time that the broken version has used"
canary:
  provider: istio
  progressDeadlineSeconds: 300
  analysis: {interval: 1m, threshold: 5, maxWeight: 50, stepWeight: 50}
world: {revisions: {v2: {startup: never}, v3: {startup: 90s}}}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 5m50s, deploy: v3}
runs:
  - profile: flagger-1.44
    expect: {phase: Failed, promoted: v1}
  - profile: default
    expect: {phase: Succeeded, promoted: v3}
