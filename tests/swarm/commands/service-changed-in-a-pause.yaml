# The ticks of a paused Canary write no Services, so a new process has not read them yet.
life: v1
title: a Service is put right during a pause, also by a new process
canary: {provider: kubernetes, analysis: {iterations: 2}}
timeline:
  - {at: 1m, command: pause}
  - {at: 2m, restart: true}
  - {at: 5m, apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}}
expect: {primaryWeight: 100, outage: {below: 1s}}
