# Somebody pauses a release at 40 %. The Canary is replaced by its file (kubectl replace, helm upgrade --force, Argo CD
# with Replace=true), and later the operator restarts.
life: v1
title: a pause survives a replaced manifest and a restart
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, command: pause}
  - {at: 2m, replace: true}
  - {at: 5m, restart: true}
until: 1h
expect: {promoted: v1, canaryWeight: 40, phase: Progressing}
