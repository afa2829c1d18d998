life: v1
title: a deletion keeps the paused version of a DaemonSet off
timeline:
  - {at: 270s, deploy: v2}
  - {at: 370s, command: pause}
  - {at: 8m, delete: true}
expect: {event: agent-primary keeps serving because the version in agent was held by a pause}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: a}}
--- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: c, image: "agent:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: agent}, spec: {provider: kubernetes, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: DaemonSet, name: agent}, analysis: {interval: 1m, threshold: 2, iterations: 3, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
