# Makes the Canary refer to the overlay's autoscaler. List this folder after ../canary.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Canary}
    # `remove` fails if the Canary lacks the annotation, so `add` comes first.
    patch: |
      - {op: add, path: /metadata/annotations/coalmine.dev~1replicas, value: removed}
      - {op: remove, path: /metadata/annotations/coalmine.dev~1replicas}
      - {op: add, path: /spec/autoscalerRef, value: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: replaced}}
replacements:
  - source: {kind: HorizontalPodAutoscaler, name: web, fieldPath: metadata.name}
    targets: [{select: {kind: Canary}, fieldPaths: [spec.autoscalerRef.name]}]
