# Merge this into your Kustomization if the application has an autoscaler. It needs Flux 2.9 or newer.
spec:
  ignore:
    - target: {kind: HorizontalPodAutoscaler}
      paths: [/spec/minReplicas]
    - target: {kind: ScaledObject}
      paths: [/spec/minReplicaCount]
