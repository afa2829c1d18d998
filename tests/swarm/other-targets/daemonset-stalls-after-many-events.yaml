# Every tick of the update says "not ready". By the stall, those are more Events than --event-burst allows.
life: v1
title: a DaemonSet that stalls late still gets the Event of its failed promotion
world: {startup: 150s}
timeline:
  - {at: 2h, deploy: v2}
  - {at: 2h8m, pods: {primary: dead-node}}
until: 2h13m
expect: {phase: Failed, event: Promotion of agent.test failed}
--- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: c, image: "agent:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: agent}, spec: {provider: istio, progressDeadlineSeconds: 170, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: DaemonSet, name: agent}, analysis: {interval: 20s, threshold: 3, stepWeights: [25, 50, 75]}}}
