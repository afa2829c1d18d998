apiVersion: v2
name: coalmine
description: Progressive delivery for Kubernetes, speaking Flagger's API
type: application
version: 0.21.0
appVersion: 0.21.0
kubeVersion: ">=1.26.0-0"
keywords: [canary, blue-green, progressive-delivery, flagger]
