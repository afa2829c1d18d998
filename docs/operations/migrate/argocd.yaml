# Coalmine in Flagger's place, installed by Argo CD (../migrate.md).
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: coalmine, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: flagger-system}
  syncPolicy: {automated: {selfHeal: true}}
  source:
    repoURL: ghcr.io/coalmine-dev/charts
    chart: coalmine
    targetRevision: 0.4.1
    helm:
      skipCrds: true # as long as Flagger's Application has them
      valuesObject:
        # Add the values of Flagger here. These five override them.
        replicas: 1
        profile: flagger-1.44
        fullnameOverride: coalmine
        crd: {create: false}
        providers: [all]
