# The Deployment was paused (kubectl rollout pause), and is released.
life: v1
title: the release of a Deployment that is paused is given up in time
timeline:
  - at: 50s
    apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}
  - {at: 55s, deploy: v2}
until: 1h
expect: {phase: Failed, promoted: v1}
