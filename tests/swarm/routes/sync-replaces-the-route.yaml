life: v1
title: a tool that keeps deleting and creating a VirtualService is named
canary: {analysis: {interval: 1m, stepWeights: [10, 20, 30, 40, 50]}}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 7m20s, delete: VirtualService/podinfo}
  - {at: 7m20s, apply: {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}}
  - {at: 8m20s, delete: VirtualService/podinfo}
  - {at: 8m20s, apply: {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}}
  - {at: 9m20s, delete: VirtualService/podinfo}
  - {at: 9m20s, apply: {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}}
  - {at: 10m20s, delete: VirtualService/podinfo}
  - {at: 10m20s, apply: {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}}
until: 20m
rules: []
expect: {event: keeps undoing /spec of VirtualService podinfo.test}
