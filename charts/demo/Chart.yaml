apiVersion: v2
name: demo
description: A small web application with a Canary, to try rollouts on
type: application
version: 0.21.0
appVersion: 0.21.0
kubeVersion: ">=1.26.0-0"
keywords: [canary, tutorial, podinfo]
