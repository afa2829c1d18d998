# Git still has the Service, and a tool points it at the idle target again and again.
life: v1
title: the repair of a selector does not back off, and an Event names the setting that ends it
canary: {provider: kubernetes, analysis: {interval: 5m, iterations: 2}}
timeline:
  - at: 11m
    sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}
    pauses: [2s]
    until: 12m
until: 20m
expect:
  event: >-
    argocd-controller has changed /spec/selector of Service podinfo.test. Users reach the wrong pods or none until
    the operator has restored it. To end this, list /spec/selector in ignoreDifferences of the Application
  states: [{at: 12m2s, primaryWeight: 100}]
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
