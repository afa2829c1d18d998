life: v1
title: a target at zero replicas is installed with one pod of the primary
canary: {analysis: {primaryReadyThreshold: 0}}
world: {startup: 40s}
timeline: []
until: 2m
expect: {phase: Initialized, canaryPods: 0, serving: 1, states: [{at: 30s, phase: Initializing}]}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {replicas: 0}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
