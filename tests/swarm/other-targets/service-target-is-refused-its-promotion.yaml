life: v1
title: the promotion of a Service waits while its primary cannot be written
rules: []
canary: {targetRef: {apiVersion: v1, kind: Service, name: web}}
until: 400s
expect: {states: [{at: 150s, phase: Progressing}], phase: Succeeded, canaryWeight: 0}
timeline:
- {at: 55s, apply: {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v2}}}}
- {at: 60s, fail: update Service/web-primary, status: 403, for: 100s}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v1}, ports: [{port: 80}]}}
