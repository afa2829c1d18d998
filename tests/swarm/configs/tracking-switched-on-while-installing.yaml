life: v1
title: config tracking that is switched on during the installation starts no release
world: {startup: 60s}
operator: {enable-config-tracking: false}
timeline: [{at: 30s, restart: {enable-config-tracking: true}}]
until: 10m
expect: {phase: Initialized, inSync: Promoted}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
