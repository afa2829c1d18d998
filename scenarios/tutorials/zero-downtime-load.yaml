# Flagger's page on zero-downtime deployments: slow pods, a rolling update in small batches, no lost request.
# The simulated pods finish their requests. Real ones need a preStop hook for that: docs/guides/no-lost-requests.md.
title: slow pods, small batches, no lost request
canary: ../manifests/podinfo-linkerd.yaml
world: {replicas: 6, surge: 2, startup: 25s}
model: {requests: 300}
expect: {phase: Succeeded, outage: 0s}
