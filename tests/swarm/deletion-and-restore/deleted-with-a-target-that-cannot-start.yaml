life: v1
title: a target that cannot start gets no traffic, and its repair does
world: {broken: v2}
timeline:
  - {at: 1m, deploy: v2}
  - {at: 75s, delete: true}
  - {at: 90m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v3"}]}}}}}
expect: {primaryPods: 0, serving: 2, states: [{at: 89m, primaryPods: 2, serving: 2}]}
