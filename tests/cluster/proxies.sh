# shellcheck shell=bash
# Real proxies for drives that send requests to pods; source it after drive.sh. Traefik reads its routes from the API, and nginx gets a
# translation of the Ingresses (nginx.jq). They listen at $for_traefik and $for_nginx. Each answer names its pod in the header `pod`.
# shellcheck disable=SC2154 # drive.sh sets the rest
[ "$(ip -o route get 10.128.0.7 2>/dev/null | cut -d' ' -f1)" = local ] || { echo "skipped $ns: pods have no addresses outside tests/cluster/netns"; exit 77; }
traefik=$("$cluster/traefik") || { echo "skipped $ns: $(tail -n 1 <<<"$traefik")"; exit 77; }
nginx=$(PATH=$PATH:/usr/sbin command -v nginx) || { echo "skipped $ns: no nginx"; exit 77; }
# shellcheck source=provider_apps.sh
. "$cluster/provider_apps.sh"
# shellcheck disable=SC2046 # the Gateway API as a whole, which Traefik waits for
k apply --server-side $(printf -- '-f %s ' $("$cluster/crds" gateway)) >/dev/null || fail "the Gateway API's CRDs were refused"
k wait --for=condition=Established crd --all --timeout=120s >/dev/null || fail "a CRD is not established"
apply <<G
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: traefik}
spec: {controllerName: traefik.io/gateway-controller}
G
port=$("$cluster/free_port" 2)
for_traefik=127.0.0.1:$port for_nginx=127.0.0.1:$((port + 1))
"$build/cluster/shop" 0.0.0.0 9898 >"$dir/shop.port" &
pids+=($!)

start_traefik() { # NAMESPACES [OPTION]...
    KUBECONFIG=$config "$traefik" --entrypoints.web.address="$for_traefik" --providers.kubernetescrd --providers.kubernetescrd.namespaces="$1" \
        --providers.kubernetesgateway --providers.kubernetesgateway.namespaces="$1" --providers.providersthrottleduration=300ms \
        --global.checknewversion=false --global.sendanonymoususage=false --log.level=INFO "${@:2}" >"$dir/traefik.log" 2>&1 &
    pids+=($!)
}
configure_nginx() { # 1 = nothing has changed
    kn get ingresses,endpointslices -o json | jq -r --arg users "$for_nginx" --arg dir "$dir" -f "$cluster/nginx.jq" >"$dir/next.conf"
    [ "${PIPESTATUS[*]}" = "0 0" ] && ! cmp -s "$dir/next.conf" "$dir/nginx.conf" && cp "$dir/next.conf" "$dir/nginx.conf"
}
start_nginx() {
    configure_nginx || fail "no configuration for nginx"
    "$nginx" -e "$dir/nginx.log" -c "$dir/nginx.conf" &
    pids+=($!)
    while sleep 0.3; do ! configure_nginx || kill -HUP "$(cat "$dir/nginx.pid")"; done 2>"$dir/follow.log" &
    pids+=($!)
}
