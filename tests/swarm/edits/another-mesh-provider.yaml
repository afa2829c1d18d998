# The Canary names no provider. At 40 % the operator is upgraded, and its default provider is another one since.
life: v1
title: another default provider leaves no users on a canary without pods
canary: {provider: null}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, restart: {mesh-provider: kubernetes}}
until: 1h
expect: {canaryWeight: 0, outage: 0s}
