# No process sees both the pause and the manifest that takes its annotation away.
life: v1
title: a pause survives a manifest that is replaced while no operator runs
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, command: pause}
  - {at: 2m, restart: true}
  - {at: 2m, replace: true}
  - {at: 10m, command: resume}
expect:
  promoted: v2
  states: [{at: 9m, promoted: v1, canaryWeight: 40}]
