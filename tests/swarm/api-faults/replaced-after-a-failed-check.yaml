# The note of a failed check is lost with the manifest, and the spec that it was made by has just been replaced.
life: v1
title: an edit after a failed check does not crash the operator
canary: {analysis: {threshold: 3}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {request-success-rate: 10}}
  - {at: 85s, replace: true}
  - {at: 85s, edit: {provider: kubernetes}}
until: 5m
expect: {phase: Failed, canaryWeight: 0}
