# Coalmine in Flagger's place, installed by Argo CD (../../migrate/from-flagger.md).
# Replace registry.example.com with the registry to which you pushed the chart and the image.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: coalmine, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: flagger-system}
  syncPolicy: {automated: {selfHeal: true}}
  source:
    repoURL: registry.example.com/charts
    chart: coalmine
    targetRevision: 0.21.0
    helm:
      skipCrds: true # as long as Flagger's Application has them
      valuesObject:
        # Add the values of Flagger here. The following ones override them.
        replicas: 0 # change it to 1 when Flagger's pod is gone
        image: {repository: registry.example.com/coalmine, tag: ""}
        profile: flagger-1.44
        fullnameOverride: coalmine
        crd: {create: false}
        providers: [all]
