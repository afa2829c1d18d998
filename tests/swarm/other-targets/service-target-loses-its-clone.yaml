life: v1
title: the canary's Service comes back, and the release goes on
rules: []
canary: {targetRef: {apiVersion: v1, kind: Service, name: web}}
until: 400s
expect: {phase: Succeeded, canaryWeight: 0}
timeline:
- {at: 55s, apply: {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v2}}}}
- {at: 75s, delete: Service/web-canary}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v1}, ports: [{port: 80}]}}
