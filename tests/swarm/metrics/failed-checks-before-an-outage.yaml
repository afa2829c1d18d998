life: v1
title: every answer is an error or a failure
canary: {analysis: {interval: 30s, threshold: 3}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 60s, metrics: {request-success-rate: {error: "500"}}}
  - {at: 130s, metrics: {request-success-rate: 50}}
  - {at: 160s, metrics: {request-success-rate: {error: "500"}}}
  - {at: 220s, metrics: {request-success-rate: 50}}
  - {at: 250s, metrics: {request-success-rate: {error: "500"}}}
  - {at: 20m, metrics: {request-success-rate: 50}}
until: 1h
expect: {phase: Failed, promoted: v1, event: "before that, request-success-rate was 50% where at least 99% is required, in 2 checks"}
