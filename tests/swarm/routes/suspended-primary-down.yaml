life: v1
title: a suspended Canary keeps even a rejected version in its Service while the primary has no pods
metrics: {request-success-rate: {versions: {v2: 50}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 4m, suspend: true}
  - {at: 5m, pods: {primary: down}}
  - {at: 5m, scale: 3}
  - {at: 6m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}}
  - {at: 8m, pods: {primary: up}}
until: 9m
expect: {event: instead of its primary, states: [{at: 7m59s, serving: 3}, {at: 8m5s, serving: 2}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
