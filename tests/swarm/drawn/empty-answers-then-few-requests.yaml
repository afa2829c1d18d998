life: v1
title: empty answers fail checks, and then there are too few requests
seed: 7106108
canary: {provider: istio, progressDeadlineSeconds: 300, analysis: {interval: 60s, threshold: 4, iterations: 1, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 2, startup: 13s}
metrics: {request-success-rate: {versions: {v2: NaN}}}
timeline:
- {at: 183676ms, deploy: v2}
- {at: 481681ms, metrics: {request-success-rate: {value: 100, requests: 60}}}
until: 1981s
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80, targetPort: 80}]}}
--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: podinfo}, spec: {hosts: [a.example.com], gateways: [public], http: [{route: [{destination: {host: podinfo}}]}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {service: {hosts: [a.example.com], gateways: [public]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/judge.request-success-rate: threshold min-samples=100}}}
