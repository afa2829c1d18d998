replicaCount: 4
image: {repository: python, tag: 3.11-slim}
errors: 0 # the percentage of requests that fail
autoscaling: {enabled: false, minReplicas: 2, maxReplicas: 10}
gateway: "" # the name of a Gateway adds an HTTPRoute
hosts: [shop.example.com]
canary:
  # Set the next two for each environment, one at a time, and without --atomic or --rollback-on-failure.
  # Adds the Canary. Before you turn it off, revert a rejected version, because the Deployment's version then gets all traffic.
  enabled: false
  # Leaves the Service, the route and `replicas` to the operator. It stays false under Argo CD and Flux's Kustomization.
  handedOver: false
