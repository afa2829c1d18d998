apiVersion: v2
name: demo
description: A small web application with a Canary, to try rollouts on
type: application
version: 0.18.1
appVersion: 0.18.1
kubeVersion: ">=1.26.0-0"
keywords: [canary, tutorial, podinfo]
