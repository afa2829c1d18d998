life: v1
title: a closed promotion gate stays Held in blue/green
canary: {analysis: {interval: 1m, threshold: 3, iterations: 3, webhooks: [{name: office, type: confirm-promotion, url: "http://office/"}]}}
world: {replicas: 4}
hooks: {office: 403}
timeline:
  - {at: 5m, deploy: v2}
until: 25m
expect:
  states:
    - {at: 20m30s, held: Gate}
    - {at: 21m30s, held: Gate}
    - {at: 22m30s, held: Gate}
    - {at: 23m30s, held: Gate}
