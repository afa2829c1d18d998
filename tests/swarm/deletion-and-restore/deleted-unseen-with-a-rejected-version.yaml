life: v1
title: the primary's note keeps a rejected version from the traffic if no operator saw the deletion
timeline:
  - {at: 1m, deploy: v2}
  - {at: 85s, command: abort}
  - {at: 4m, away: 2m}
  - {at: 5m, delete: true}
  - {at: 20m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1"}]}}}}}
expect: {primaryPods: 0, serving: 2, states: [{at: 19m, primaryPods: 2, serving: 2}]}
