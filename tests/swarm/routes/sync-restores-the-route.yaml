# Git still has the VirtualService, which leads to the Service and so to the primary.
life: v1
title: a route that a sync keeps restoring is still repaired, and an Event names the field
timeline:
  - at: 30s
    sync: {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {http: [{route: [{destination: {host: podinfo}}]}]}}
    by: helm-controller
    pauses: [5s]
    until: 5m
until: 10m
expect:
  primaryWeight: 100
  event: list /spec in spec.driftDetection.ignore of the HelmRelease. That stops only drift correction. Every upgrade resets it until you remove the object from the chart
