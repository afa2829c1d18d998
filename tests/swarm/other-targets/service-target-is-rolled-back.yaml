life: v1
title: an edit of a Service that fails its checks is rolled back
rules: []
canary: {targetRef: {apiVersion: v1, kind: Service, name: web}}
until: 400s
expect: {phase: Failed, canaryWeight: 0, never: {phase: Promoting}}
timeline:
- {at: 55s, apply: {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v2}}}}
- {at: 71s, metrics: {request-success-rate: 50}}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v1}, ports: [{port: 80}]}}
