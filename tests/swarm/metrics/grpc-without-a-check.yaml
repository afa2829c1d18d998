# The built-in success rate of this provider has no gRPC status.
life: v1
title: a gRPC service starts no release until it has a check for errors, except on promote
canary: {provider: contour, service: {port: 80, appProtocol: grpc}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 4m, command: promote}
  - {at: 7m, deploy: v3}
  - {at: 10m, edit: {analysis: {webhooks: [{name: load, url: "http://tester.test/", metadata: {cmd: ghz}}]}}}
  - {at: 13m, edit: {analysis: {webhooks: [{name: calls, url: "http://tester.test/", metadata: {type: bash, cmd: grpcurl}}]}}}
until: 20m
expect:
  states:
    - {at: 3m, phase: Waiting, canaryPods: 0, held: "Spec: request-success-rate cannot see failed gRPC calls", event: "No release of podinfo.test starts"}
    - {at: 6m, phase: Succeeded, promoted: v2}
    - {at: 12m, phase: Waiting, canaryPods: 0, promoted: v2}
    - {at: 19m, phase: Succeeded, promoted: v3}
