life: v1
title: a good edit of a Service is promoted, although the operator restarts
rules: []
canary: {targetRef: {apiVersion: v1, kind: Service, name: web}}
until: 400s
expect: {states: [{at: 75s, canaryWeight: 20}], phase: Succeeded, canaryWeight: 0}
timeline:
- {at: 55s, apply: {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v2}}}}
- {at: 76s, restart: true}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v1}, ports: [{port: 80}]}}
