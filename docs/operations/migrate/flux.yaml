# Coalmine in Flagger's place, installed by Flux (../migrate.md).
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata: {name: coalmine, namespace: flagger-system}
spec:
  interval: 1h
  url: oci://ghcr.io/coalmine-dev/charts/coalmine
  ref: {tag: 0.4.1}
  layerSelector: {mediaType: application/vnd.cncf.helm.chart.content.v1.tar+gzip, operation: copy}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: coalmine, namespace: flagger-system}
spec:
  interval: 1h
  chartRef: {kind: OCIRepository, name: coalmine}
  install: {crds: CreateReplace}
  upgrade: {crds: CreateReplace}
  values:
    # Add the values of Flagger here. These five override them.
    replicas: 1
    profile: flagger-1.44
    fullnameOverride: coalmine
    crd: {create: false}
    providers: [all]
