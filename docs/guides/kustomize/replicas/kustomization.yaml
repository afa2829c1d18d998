# Gives the Canary the `replicas` of an overlay without an autoscaler. List this folder after ../canary.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Canary}
    patch: |
      apiVersion: flagger.app/v1beta1
      kind: Canary
      metadata: {name: any, annotations: {coalmine.dev/replicas: replaced}}
      spec: {autoscalerRef: null}
replacements:
  - source: {kind: Deployment, name: web, fieldPath: spec.replicas}
    targets: [{select: {kind: Canary}, fieldPaths: ['metadata.annotations.[coalmine.dev/replicas]']}]
