life: v1
title: the earlier target is handed back if targetRef names nothing
until: 10m
world: {startup: 8s}
timeline: [{at: 9s, fail: update Deployment/podinfo, status: 403, for: 40s}, {at: 30s, edit: {targetRef: {name: other}}}, {at: 5m, delete: true}]
expect: {primaryPods: 0, serving: 2}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
