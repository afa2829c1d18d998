life: v1
title: a deletion just after an edit of targetRef hands the earlier target back
until: 10m
world: {startup: 8s}
timeline: [{at: 62s, edit: {targetRef: {name: other}}}, {at: 63s, delete: true}]
expect: {primaryPods: 0, serving: 2}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
