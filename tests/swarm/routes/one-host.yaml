# Two Canaries take all requests for one host. They spell the gateway differently.
life: v1
title: an Event says that two Canaries take the same requests
canary: {service: {hosts: [shop.example.com], gateways: [public]}}
until: 1m
expect: {event: has host shop.example.com too}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: other}
spec:
  replicas: 2
  selector: {matchLabels: {app: other}}
  template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: "other:v1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: other}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}
  service: {port: 80, hosts: [shop.example.com], gateways: [test/public]}
  analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}
