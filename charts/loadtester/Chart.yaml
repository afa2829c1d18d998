apiVersion: v2
name: loadtester
description: Answers the webhooks of Canaries - gates, rollback switches, load tests and commands
type: application
version: 0.21.0
appVersion: 0.21.0
kubeVersion: ">=1.26.0-0"
keywords: [canary, load-testing, flagger]
