# Tells Kustomize that the annotation names a ConfigMap, so that it gets the hash of the ConfigMap's content.
nameReference:
  - kind: ConfigMap
    fieldSpecs: [{kind: Canary, path: metadata/annotations/coalmine.dev\/version}]
