# Lets meshed callers reach an operator that has networkPolicy.enabled. They reach EVERY port of its pod.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: coalmine-mesh, namespace: coalmine-system}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: coalmine, app.kubernetes.io/instance: coalmine}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 4143}, {port: 15008}] # Linkerd, ambient Istio
      from: # your Prometheus, and the dashboard's callers
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
          podSelector:
            matchLabels: {app.kubernetes.io/name: prometheus}
