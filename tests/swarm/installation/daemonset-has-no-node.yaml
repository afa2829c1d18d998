life: v1
title: a DaemonSet without nodes is installed, because it has no pod to wait for
timeline: []
until: 3m
expect: {phase: Initialized, serving: 0}
--- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}}, spec: {nodeSelector: {gpu: "true"}, containers: [{name: c, image: "agent:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: agent}, spec: {provider: kubernetes, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: DaemonSet, name: agent}, analysis: {interval: 1m, threshold: 2, iterations: 3, primaryReadyThreshold: 0}}}
