# A certificate manager makes the Secret again as kubernetes.io/tls; it was Opaque.
life: v1
title: a Secret that was made again with another type stops no promotion
timeline:
  - {at: 55s, delete: Secret/cert}
  - at: 55s
    apply: {apiVersion: v1, kind: Secret, metadata: {name: cert}, type: kubernetes.io/tls, data: {tls.crt: Yg==, tls.key: Yg==}}
until: 1h
expect: {phase: Succeeded, canaryWeight: 0}
---
apiVersion: v1
kind: Secret
metadata: {name: cert}
type: Opaque
data: {tls.crt: YQ==, tls.key: YQ==}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podinfo}
spec: {template: {spec: {volumes: [{name: cert, secret: {secretName: cert}}]}}}
