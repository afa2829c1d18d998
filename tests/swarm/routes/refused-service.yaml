# The same with a Service: its new port has a name that the API server refuses.
life: v1
title: a bad release loses its users though the API server refuses a Service
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, edit: {service: {portName: Web_1}}}
  - {at: 85s, fail: update Service, holds: Web_1, status: 422}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 1h
expect: {canaryWeight: 0, promoted: v1}
