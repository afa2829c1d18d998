life: v1
title: Flagger's profile drops the second owners of an unfinished installation
until: 10m
world: {startup: 8s}
timeline: [{at: 9s, fail: update Deployment/podinfo, status: 403, for: 40s}, {at: 12s, restart: {profile: flagger-1.44}}, {at: 45s, delete: true}]
expect: {primaryPods: 0}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
