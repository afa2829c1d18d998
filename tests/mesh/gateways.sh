# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables of tests/node/run and tests/node/play
# Istio and Contour as gateways, and the ways by which users reach an application through them.
# shellcheck source=tests/node/templates.sh
. tests/node/templates.sh
providers='istio, gatewayapi, contour'

fetch_gateways() {
    image envoy "$ENVOY"
    tests/cluster/crds istio gateway contour >"$NODE/crds" || exit 1
}
start_istiod() {
    must kubectl create namespace istio-system
    # Plain Envoy lacks Istio's own filters (metadata exchange, ALPN, statistics), so istiod is told not to send them.
    printf 'enableAutoMtls: false\nenablePrometheusMerge: false\ndefaultProviders: {metrics: []}\n' >"$NODE/mesh.yaml"
    start istiod env -C "$NODE" CLOUD_PLATFORM=none POD_NAMESPACE=istio-system INJECT_ENABLED=false VALIDATION_WEBHOOK_CONFIG_NAME= \
        INJECTION_WEBHOOK_CONFIG_NAME= PILOT_ENABLE_METADATA_EXCHANGE=false PILOT_ENABLE_ALPN_FILTER=false \
        PILOT_ENABLE_GATEWAY_API_DEPLOYMENT_CONTROLLER=false "$ISTIOD" discovery --kubeconfig "$KUBECONFIG" --meshConfig mesh.yaml --ctrlz_port 0 \
        --httpAddr 127.0.0.1:15080 --httpsAddr "$node_ip:15017" --grpcAddr "$node_ip:15010" --secureGRPCAddr '' --monitoringAddr 127.0.0.1:15014 \
        --tlsCertFile api.crt --tlsKeyFile api.key --caCertFile ca.crt
    await 300 curl -sf http://127.0.0.1:15080/ready || must false "istiod is not ready: $(tail -n 1 "$NODE/istiod.log")"
    must kubectl apply -f - <<END
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: istio}
webhooks:
- name: validation.istio.io
  clientConfig: {url: "https://$node_ip:15017/validate", caBundle: $(base64 -w0 "$NODE/ca.crt")}
  rules: [{apiGroups: [networking.istio.io], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]
  admissionReviewVersions: [v1]
  sideEffects: None
END
    must kubectl apply -f tests/mesh/istio.yaml
}
start_contour() {
    must kubectl create namespace projectcontour
    echo 'gateway: {gatewayRef: {namespace: projectcontour, name: public}}' >"$NODE/contour.yaml"
    start contour "$CONTOUR" serve --config-path "$NODE/contour.yaml" --disable-feature tlsroutes --disable-feature tcproutes \
        --disable-feature backendtlspolicies --kubeconfig "$KUBECONFIG" --insecure --disable-leader-election --xds-address "$node_ip" --xds-port 8001 \
        --http-address 127.0.0.1 --health-address 127.0.0.1 --envoy-http-access-log /dev/null
    must "$CONTOUR" bootstrap "$NODE/envoy.json" --xds-address "$node_ip" --xds-port 8001
    must kubectl -n projectcontour create configmap contour --from-file "$NODE/envoy.json"
    must kubectl apply -f tests/mesh/contour.yaml
}
start_gateways() {
    [ -z "${CONTOUR:-}" ] || start_contour
    [ -z "${ISTIOD:-}" ] || start_istiod
}
await_gateways() {
    must kubectl wait --all-namespaces --for=condition=Ready pod -l app=gateway --timeout=5m
    [ -z "${ISTIOD:-}" ] || tests/mesh/ask-istiod "https://$node_ip:15017/validate" "$NODE/ca.crt" >"$NODE/results/more"
}

# Istio's built-in metrics need a filter that plain Envoy lacks, so a template asks for the application's own series.
way_istio() {
    local pods='kubernetes_namespace="{{ namespace }}", app="{{ target }}"'
    provider=istio url=http://10.96.0.81:8080/ service="gateways: [istio-system/public], hosts: [$host]"
    metric="name: answered, templateRef: {name: $name}"
    cat <<END
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: $name}
spec: {hosts: [$host], gateways: [istio-system/public], http: [{route: [{destination: {host: $name}}]}]}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: $name}
spec:
  provider: {type: prometheus, address: "$PROMETHEUS"}
  query: >-
    100 * sum(rate(http_request_duration_seconds_count{$pods, status="200"}[{{ interval }}]))
    / sum(rate(http_request_duration_seconds_count{$pods}[{{ interval }}]))
END
}
way_istio_api() {
    provider=gatewayapi:v1 url=http://10.96.0.81:8081/ service="hosts: [$host], gatewayRefs: [{name: api, namespace: istio-system}]"
    cat <<END
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: $name}
spec: {parentRefs: [{name: api, namespace: istio-system}], hostnames: [$host], rules: [{backendRefs: [{name: $name, port: 80}]}]}
END
}
# As Flagger's manual has it: a second HTTPProxy has the host, and includes that of the application.
way_contour() {
    provider=contour url=http://10.96.0.82/
    cat <<END
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: $name}
spec: {routes: [{services: [{name: $name, port: 80}]}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: $name-root}
spec: {virtualhost: {fqdn: $host}, includes: [{name: $name, conditions: [{prefix: /}]}]}
END
}
way_contour_api() {
    provider=gatewayapi:v1 url=http://10.96.0.82/ service="hosts: [$host], gatewayRefs: [{name: public, namespace: projectcontour}]"
    cat <<END
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: $name}
spec: {parentRefs: [{name: public, namespace: projectcontour}], hostnames: [$host], rules: [{backendRefs: [{name: $name, port: 80}]}]}
END
    judge_by_templates contour
}
# The HTTPProxy that the Canary takes over has the host itself.
way_contour_root() {
    provider=contour url=http://10.96.0.82/
    cat <<END
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: $name}
spec: {virtualhost: {fqdn: $host}, routes: [{services: [{name: $name, port: 80}]}]}
END
}
