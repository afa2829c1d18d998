# The Gateway API knows no such time-out, so the router refuses it before any server does.
life: v1
title: an abort needs no route from the spec
canary: {provider: "gatewayapi:v1", service: {port: 80, gatewayRefs: [{name: gateway}]}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, edit: {service: {timeout: 15 s}}}
  - {at: 85s, command: abort}
  - {at: 15m, edit: {service: {timeout: 15s}}} # if the abort is lost, the release waits for this
until: 30m
expect:
  states:
    - {at: 84s, canaryWeight: 20}
    - {at: 87s, canaryWeight: 0}
    - {at: 92s, phase: Failed}
