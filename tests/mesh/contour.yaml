# Envoy as Contour's proxy, at 10.96.0.82. Contour runs on the node itself.
apiVersion: v1
kind: Pod
metadata:
  name: gateway
  namespace: projectcontour
  labels: {app: gateway}
  annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8002", prometheus.io/path: /stats/prometheus}
spec:
  containers:
  - name: proxy
    image: local.test/envoy:1
    args: [-c, /etc/envoy/envoy.json, --concurrency, "1", --disable-hot-restart, --log-level, warn, --service-cluster, contour, --service-node, envoy]
    volumeMounts: [{name: config, mountPath: /etc/envoy}, {name: admin, mountPath: /admin}]
  volumes: [{name: config, configMap: {name: contour}}, {name: admin, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata: {name: gateway, namespace: projectcontour}
spec: {clusterIP: 10.96.0.82, selector: {app: gateway}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: contour}
spec: {controllerName: projectcontour.io/gateway-controller}
---
# Contour has Envoy listen on 8080 for port 80. HTTPProxies use the same listener.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public, namespace: projectcontour}
spec: {gatewayClassName: contour, listeners: [{name: http, protocol: HTTP, port: 80, allowedRoutes: {namespaces: {from: All}}}]}
