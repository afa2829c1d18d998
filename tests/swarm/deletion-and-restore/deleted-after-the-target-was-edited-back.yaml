life: v1
title: a target that the Canary names again is restored, and not the one in between
until: 8m
world: {startup: 8s}
timeline: [{at: 62s, edit: {targetRef: {name: other}}}, {at: 152s, edit: {targetRef: {name: podinfo}}}, {at: 153s, delete: true}]
expect: {canaryPods: 2}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}
