# Coalmine in Flagger's place, installed by Flux (../../migrate/from-flagger.md).
# Replace registry.example.com with the registry to which you pushed the chart and the image.
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata: {name: coalmine, namespace: flagger-system}
spec:
  interval: 1h
  url: oci://registry.example.com/charts/coalmine
  ref: {tag: 0.21.0}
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
    # Add the values of Flagger here. The following ones override them.
    replicas: 0 # change it to 1 when Flagger's pod is gone
    image: {repository: registry.example.com/coalmine, tag: ""}
    profile: flagger-1.44
    fullnameOverride: coalmine
    crd: {create: false}
    providers: [all]
