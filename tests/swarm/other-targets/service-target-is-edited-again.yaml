life: v1
title: a second edit of a Service starts its analysis again
rules: []
canary: {targetRef: {apiVersion: v1, kind: Service, name: web}}
until: 400s
expect: {states: [{at: 95s, phase: Progressing}], phase: Succeeded, event: Restarting analysis}
timeline:
- {at: 55s, apply: {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v2}}}}
- {at: 85s, apply: {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v3}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: v1}, ports: [{port: 80}]}}
