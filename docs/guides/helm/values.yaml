replicaCount: 4
image: {repository: ghcr.io/stefanprodan/podinfo, tag: 6.1.3}
randomErrors: false # true fails one request in three
autoscaling: {enabled: false, minReplicas: 2, maxReplicas: 10}
gateway: "" # the name of a Gateway adds an HTTPRoute
hosts: [shop.example.com]
# Set these for each environment, one at a time, and without --atomic or --rollback-on-failure.
canary:
  # Adds the Canary. Before you turn it off, revert a rejected version, because the Deployment's version then gets all traffic.
  enabled: false
  # Leaves the Service, the route and `replicas` to the operator. It stays false under Argo CD and Flux's Kustomization.
  handedOver: false
