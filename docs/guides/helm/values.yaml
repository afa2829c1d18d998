replicaCount: 4
image: {repository: ghcr.io/stefanprodan/podinfo, tag: 6.1.3}
randomErrors: false # true fails one request in three
autoscaling: {enabled: false, minReplicas: 2, maxReplicas: 10}
gateway: "" # the name of a Gateway adds an HTTPRoute
