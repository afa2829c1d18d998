# The gate takes 20 s to say no; ten seconds in, the Canary is edited and has no gate any more. The tick goes on with the copy that it began
# with, gate and all; the next one has the new spec.
title: an edit counts from the next tick on
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 20
    stepWeight: 10
    webhooks:
      - {name: gate, type: confirm-traffic-increase, url: "http://gate/", timeout: 30s}
hooks:
  gate: {status: 403, body: closed, takes: 20s}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 70s, edit: {analysis: {webhooks: []}}}
runs:
  - profile: flagger-1.44
    expect:
      phase: Succeeded
      events:
        - {text: "Halt podinfo.test advancement waiting for traffic increase approval gate", count: 1}
        - Advance podinfo.test canary weight 10
  - profile: default
    expect:
      phase: Succeeded
      events:
        - {text: "Halt podinfo.test advancement waiting for traffic increase approval gate", count: 1}
        - Advance podinfo.test canary weight 10
