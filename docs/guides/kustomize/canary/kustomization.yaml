# One Canary for every overlay. List this folder under `components` in a layer above each overlay, followed by ../autoscaler or ../replicas.
# `web` is the name of each object in the base, before any namePrefix or nameSuffix.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - canary.yaml # written by `coalmine init`

# The annotation coalmine.dev/version gets the generated name of this ConfigMap, which is never applied.
configMapGenerator:
  - name: canary-version
    options: {annotations: {config.kubernetes.io/local-config: "true"}}
configurations: [version.yaml]
patches:
  - target: {kind: Canary}
    patch: '{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: any, annotations: {coalmine.dev/version: canary-version}}}'

# Delete each entry whose source your overlays lack.
replacements:
  - source: {kind: Deployment, name: web, fieldPath: metadata.namespace}
    targets:
      - {select: {kind: Canary}, fieldPaths: [metadata.namespace], options: {create: true}}
      - {select: {name: canary-version}, fieldPaths: [metadata.namespace], options: {create: true}}
  - source: {kind: HTTPRoute, name: web, fieldPath: spec.hostnames}
    targets: [{select: {kind: Canary}, fieldPaths: [spec.service.hosts]}]
  - source: {kind: HTTPRoute, name: web, fieldPath: spec.parentRefs}
    targets: [{select: {kind: Canary}, fieldPaths: [spec.service.gatewayRefs]}]
  # The version changes with the config and the pod template.
  - source: {kind: ConfigMap, name: web, fieldPath: data}
    targets: [{select: {name: canary-version}, fieldPaths: [data], options: {create: true}}]
  - source: {kind: Deployment, name: web, fieldPath: spec.template}
    targets: [{select: {name: canary-version}, fieldPaths: [data.template], options: {create: true}}]
  - source: {kind: Deployment, name: web, fieldPath: metadata.name}
    targets: [{select: {kind: Canary}, fieldPaths: [metadata.name, spec.targetRef.name]}]
