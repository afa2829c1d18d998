life: v1
title: crashes fail no check before a tick has seen the pods ready
canary: {ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}, provider: nginx, progressDeadlineSeconds: 180, analysis: {interval: 20s, threshold: 2, maxWeight: 40, stepWeight: 10, webhooks: [{name: judge, type: confirm-traffic-increase, url: "http://judge/"}]}}
expect: {promoted: v2}
timeline:
- {at: 16689ms, apply: {apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: podinfo-primary}, ports: [{port: 81}]}}}
- {at: 67595ms, deploy: v2}
- {at: 67595ms, scale: 5}
- {at: 67595ms, metrics: {request-success-rate: {error: starting}}}
- {at: 94931ms, pods: {canary: crash}}
- {at: 114931ms, pods: {canary: crash}}
- {at: 134931ms, pods: {canary: crash}}
- {at: 154931ms, pods: {canary: crash}}
- {at: 174931ms, pods: {canary: crash}}
- {at: 194931ms, pods: {canary: crash}}
- {at: 1267595ms, metrics: {request-success-rate: 100}}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {rules: [{host: a.example.com, http: {paths: [{path: /podinfo, pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}, {path: /other, pathType: Prefix, backend: {service: {name: other, port: {number: 80}}}}]}}]}}
--- {apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: podinfo}, ports: [{port: 81}]}}
