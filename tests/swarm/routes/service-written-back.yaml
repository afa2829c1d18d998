# The Service stands in git, too. A sync restores its selector, and no pod is behind it any more.
life: v1
title: a Service that was written back is put right at once, not at the next interval
canary: {provider: kubernetes, analysis: {interval: 5m, iterations: 3}}
timeline:
  - at: 22m
    apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}
until: 1h
expect: {phase: Initialized, outage: {below: 15s}}
