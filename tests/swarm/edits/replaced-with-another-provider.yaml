# At 40 % one upgrade restarts the operator and replaces the Canary, which names another provider now.
life: v1
title: a release ends where it began, though no annotation says where
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, restart: true}
  - {at: 85s, replace: true}
  - {at: 85s, edit: {provider: kubernetes}}
until: 10m
expect: {promoted: v2, canaryWeight: 0, outage: 0s}
