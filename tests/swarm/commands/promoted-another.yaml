# v2 waits for its approval. v3, which fails, is pushed four seconds before somebody who sees v2 promotes.
life: v1
title: what is promoted is what the person saw, not what was pushed since
canary: {analysis: {webhooks: [{name: office, type: confirm-rollout, url: "http://office/"}]}}
hooks: {office: closed}
metrics: {request-success-rate: {versions: {v3: 10}}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 10m, deploy: v3}
  - {at: 10m4s, command: promote, seen: v2}
until: 1h
expect: {never: {promoted: v3}}
