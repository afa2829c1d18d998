life: v1
title: a Canary that is created suspended leaves the Service alone
canary: {suspend: true}
timeline: [{at: 1m, scale: 0}, {at: 2m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}}, {at: 3m, scale: 2}]
until: 5m
expect: {serving: 2, starts: 4, never: {event: instead of its primary}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
