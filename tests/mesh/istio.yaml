# Envoy as Istio's gateway: 10.96.0.81:8080 for a Gateway of Istio, 8081 for one of the Gateway API. istiod runs on the node itself.
apiVersion: v1
kind: ConfigMap
metadata: {name: istio, namespace: istio-system}
data:
  # What Istio's agent would write, without certificates.
  envoy.yaml: |
    node:
      cluster: gateway
      metadata: {NAMESPACE: istio-system, CLUSTER_ID: Kubernetes, ISTIO_VERSION: 1.31.0, LABELS: {app: gateway}}
    layered_runtime: {layers: [{name: istio, static_layer: {re2.max_program_size.error_level: 32768}}]}
    dynamic_resources:
      lds_config: {ads: {}, resource_api_version: V3}
      cds_config: {ads: {}, resource_api_version: V3}
      ads_config: {api_type: DELTA_GRPC, transport_api_version: V3, grpc_services: [{envoy_grpc: {cluster_name: xds-grpc}}]}
    static_resources:
      clusters:
      - name: xds-grpc
        typed_extension_protocol_options:
          envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
            "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
            explicit_http_config: {http2_protocol_options: {}}
        load_assignment:
          cluster_name: xds-grpc
          endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 10.200.0.1, port_value: 15010}}}}]}]
---
apiVersion: v1
kind: Pod
metadata: {name: gateway, namespace: istio-system, labels: {app: gateway}}
spec:
  containers:
  - name: istio-proxy
    image: local.test/envoy:1
    args: [-c, /etc/envoy/envoy.yaml, --concurrency, "1", --disable-hot-restart, --log-level, warn,
      --service-node, "router~$(POD_IP)~gateway.istio-system~istio-system.svc.cluster.local"]
    env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
    volumeMounts: [{name: config, mountPath: /etc/envoy}]
  volumes: [{name: config, configMap: {name: istio}}]
---
apiVersion: v1
kind: Service
metadata: {name: gateway, namespace: istio-system}
spec: {clusterIP: 10.96.0.81, selector: {app: gateway}, ports: [{name: http, port: 8080}, {name: http-api, port: 8081}]}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: public, namespace: istio-system}
spec: {selector: {app: gateway}, servers: [{port: {number: 8080, name: http, protocol: HTTP}, hosts: ["*"]}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: api, namespace: istio-system}
spec:
  gatewayClassName: istio
  addresses: [{type: Hostname, value: gateway.istio-system.svc.cluster.local}]
  listeners: [{name: http, port: 8081, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
