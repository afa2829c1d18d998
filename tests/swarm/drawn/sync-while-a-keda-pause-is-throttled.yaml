# The sync resets the selector at 463s. The primary has three pods then, and the canary two.
life: v1
rules: [what a sync undoes is restored at once]
title: the selector is restored while the pause of a ScaledObject is throttled
canary: {autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: podinfo}, provider: kubernetes, progressDeadlineSeconds: 180, analysis: {interval: 60s, threshold: 2, iterations: 1}}
expect: {canaries: {podinfo: {states: [{at: 470s, serving: 3}]}}}
timeline:
- {at: 224000ms, canary: cart, deploy: n2}
- {at: 224128ms, deploy: v2}
- {at: 380275ms, sync: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}}}, by: argocd-controller, until: 1124000ms}
- {at: 400s, scale: {primary: 3}}
- {at: 418103ms, fail: update ScaledObject, status: 429, retryAfter: 40m, times: 2}
- {at: 418103ms, metrics: {request-success-rate: 10}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: test}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: test, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c', coalmine.dev/git-path: app, coalmine.dev/git-secret: cart}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 20s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'test, team-b, team-c'}}}
--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: scaledobjects.keda.sh}, spec: {group: keda.sh, scope: Namespaced, names: {kind: ScaledObject, plural: scaledobjects, singular: scaledobject}, versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
--- {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: podinfo}, spec: {scaleTargetRef: {name: podinfo}, minReplicaCount: 2, maxReplicaCount: 30, triggers: [{type: cpu, metadata: {value: "70"}}]}}
