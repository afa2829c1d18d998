# says: CM724:15 CM724:17 CM724:23 CM725:25 CM726:29
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web, tier: front}}}}}
---
{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: a, namespace: shop}, spec: {selector: {matchLabels: {app: web}}}}
---
{apiVersion: security.istio.io/v1beta1, kind: PeerAuthentication, metadata: {name: a, namespace: istio-system}, spec: {selector: {matchLabels: {app: web, tier: front}}}}
---
{apiVersion: policy.linkerd.io/v1beta3, kind: Server, metadata: {name: a, namespace: shop}, spec: {podSelector: {matchLabels: {app: web}}, port: http}}
---
{apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: {name: a, namespace: shop}, spec: {endpointSelector: {matchLabels: {"k8s:app": web}}}}
---
{apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: {name: b, namespace: shop}, specs: [{endpointSelector: {matchExpressions: [{key: app, operator: In, values: [web]}]}}]}
---
{apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: {name: c, namespace: data}, spec: {endpointSelector: {}, ingress: [{fromEndpoints: [{matchLabels: {app: web, "k8s:io.kubernetes.pod.namespace": shop}}]}]}}
---
{apiVersion: autoscaling.k8s.io/v1, kind: VerticalPodAutoscaler, metadata: {name: a, namespace: shop}, spec: {targetRef: {kind: Deployment, name: web}}}
---
{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: a, namespace: shop}, spec: {workloadSelector: {labels: {app: web}}}}
---
{apiVersion: chaos-mesh.org/v1alpha1, kind: PodChaos, metadata: {name: a, namespace: shop}, spec: {selector: {labelSelectors: {app: web}}}}
