# A health check for Flux. Merge it into the spec of your Kustomization, or without `wait` into that of your HelmRelease.
# Flux tries the expressions in this order, and waits while none of them is true.
spec:
  wait: true
  timeout: 4h # longer than your longest release, which `coalmine prove` prints
  healthCheckExprs:
    - apiVersion: flagger.app/v1beta1
      kind: Canary
      inProgress: >-
        has(metadata.annotations) && 'coalmine.dev/version' in metadata.annotations &&
        metadata.annotations['coalmine.dev/version'] != '' &&
        !status.conditions.exists(c, c.type == 'VersionSeen' && c.message == metadata.annotations['coalmine.dev/version'])
      failed: status.conditions.exists(c, c.type == 'InSync' && c.reason in ['Rejected', 'Diverged', 'Invalid', 'Refused'])
      current: status.conditions.exists(c, c.type == 'InSync' && c.status == 'True')
