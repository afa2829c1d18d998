#!/usr/bin/env bash
# `check` and `test` accept what `init --prometheus` writes: for each scrape interval, stack and name of a Helm release.
# And init gets that far at a store that refuses queries.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
command -v promtool >/dev/null || skip 'no promtool'
command -v prometheus >/dev/null || skip 'no prometheus'
PATH=$("$root/tests/cluster/tools"):$PATH
now=$(date +%s)
scrapes=(15 30 60 120) # one for each of init's windows
libraries=(flask fastapi django grpc opentelemetry express spring caddy)
proxies=(istio linkerd nginx traefik contour)

history() { # SECONDS LABELS: the series on standard input grow by their value every 30 seconds
    awk -v step="$1" -v labels="$2" -v now="$now" '{
        value = $NF; series = $0; sub(/ [^ ]*$/, "", series); sub(/,}$/, "}", series)
        if (!sub(/\{/, "{" labels ",", series)) series = series "{" labels "}"
        for (t = step; t <= 2400; t += step) printf "%s %.9g %d\n", series, value * t / 30, now - 900 + t
    }'
}
pod() { echo "namespace=\"$1\",pod=\"$2-5d4f8b7c9-x2k4p\""; }
{
    for scrape in "${scrapes[@]}"; do
        ns=every$scrape
        for name in "${libraries[@]}"; do
            history "$scrape" "$(pod "$ns" "$name")" <"$root/tests/golden/init-servers/$name.prom"
        done
        echo 'istio_requests_total{response_code="200"} 600' | history "$scrape" "reporter=\"destination\",destination_workload_namespace=\"istio-$ns\",destination_workload=\"web\""
        echo 'response_total{status_code="200",classification="success"} 600' | history "$scrape" "namespace=\"linkerd-$ns\",deployment=\"web\",direction=\"inbound\""
        echo 'nginx_ingress_controller_requests{status="200"} 600' | history "$scrape" "namespace=\"nginx-$ns\",ingress=\"site\""
        echo 'traefik_service_request_duration_seconds_count{code="200"} 600' | history "$scrape" "service=\"traefik-$ns-web-80@kubernetescrd\""
        echo 'envoy_cluster_upstream_rq{envoy_response_code="200"} 600' | history "$scrape" "envoy_cluster_name=\"contour-${ns}_web_80\""
    done
    echo 'http_requests_total{code="200",path="/items"} 600' | history 30 "$(pod shop blue-app)"
    for i in $(seq 110); do echo "app${i}_http_requests_total{code=\"200\"} 600"; done | history 120 "$(pod shop others)"
    echo 'web_http_requests_total{code="200",path="/items"} 600' | history 30 "$(pod shop web)"
    echo 'zoo_http_requests_total{code="200",path="/items"} 600' | history 30 "$(pod shop hidden)"
    echo '# EOF'
} >"$work/history"
exits 0 promtool tsdb create-blocks-from openmetrics "$work/history" "$work/data"
address=http://127.0.0.1:$("$root/tests/cluster/free_port")
prometheus --config.file=/dev/null --storage.tsdb.path="$work/data" --web.listen-address="${address#http://}" >"$work/server.log" 2>&1 &
server=$!
trap 'kill $server; wait; rm -rf "$work"' EXIT
await() { exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "$1/-/ready"; }
await "$address"

application() { # NAME
    local port=http probe=/healthz
    [ "$1" != grpc ] || port=grpc
    [ "$1" != spring ] || probe=/actuator/health/readiness
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {replicas: 4, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: app, ports: [{name: $port, containerPort: 8080}],
    readinessProbe: {httpGet: {path: $probe, port: 8080}}}]}}}}
END
}
is_accepted() { # NAMESPACE FILE...
    exits 0 "$coalmine" check --fail-on warning "${@:2}"
    exits 0 "$coalmine" test --require-expect -n "$@"
    does_not_say 'leaves nothing out'
    does_not_say 'not tested'
}
init_is_accepted() { # NAMESPACE
    rm -f series.yaml
    exits 0 "$coalmine" init app.yaml -n "$1" --prometheus "$address" --save-series series.yaml
    cp "$out" canary.yaml
    is_accepted "$1" canary.yaml series.yaml
}

test_each_library_at_each_scrape_interval() {
    for name in "${libraries[@]}"; do
        application "$name"
        for scrape in "${scrapes[@]}"; do init_is_accepted "every$scrape"; done
    done
}

test_each_proxy_at_each_scrape_interval() {
    for name in "${proxies[@]}"; do
        sed 's/, namespace: [a-z]*//; s/\.prod\.svc\.cluster\.local//' "$root/tests/golden/init/$name.yaml" >app.yaml
        for scrape in "${scrapes[@]}"; do init_is_accepted "$name-every$scrape"; done
    done
}

test_each_release_name_of_a_chart() {
    command -v helm >/dev/null || return 0
    helm create app >/dev/null
    cat >app/templates/more.yaml <<'END'
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: {{ .Release.Name }}-auth}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "app.fullname" . }}
spec:
  parentRefs: [{name: public}]
  rules:
    - filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: {{ .Release.Name }}-auth}}]
      backendRefs: [{name: {{ include "app.fullname" . }}, port: 80}]
---
{apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: {name: all},
  spec: {selector: {matchLabels: {app.kubernetes.io/instance: "{{ .Release.Name }}"}}, endpoints: [{port: http}]}}
END
    render() { helm template "$1" app -n "$2" --skip-tests --set autoscaling.enabled=true >all.yaml; }
    render blue shop
    exits 0 "$coalmine" init - -n shop --prometheus "$address" <all.yaml
    cp "$out" app/templates/canary.yaml
    for release in blue staging my-app; do
        render "$release" "$release-ns"
        is_accepted "$release-ns" all.yaml
        [ "$release" = blue ] || equals "$(grep blue all.yaml)" ''
    done
}

# ---- managed stores ----

init_behind_proxy() { # CODE ARGUMENTS-OF-strict.pl...
    local port proxy code=0
    port=$("$root/tests/cluster/free_port")
    perl "$root/tests/sources/strict.pl" "$port" "$address" "${@:2}" &
    proxy=$!
    (
        await "http://127.0.0.1:$port"
        exits "$1" "$coalmine" init app.yaml -n shop --prometheus "http://127.0.0.1:$port"
    ) || code=1
    kill $proxy
    return $code
}

test_a_store_may_refuse_a_selector_without_a_name_with_any_status() {
    application web
    for status in 501 403; do
        init_behind_proxy 0 $status
        says 'web_http_requests_total of the application'
        says "status $status: each selector must name a metric"
        says 'tried only 100 of'
    done
}

test_init_admits_that_it_has_not_tried_the_right_name() {
    application hidden
    init_behind_proxy 1 400
    says 'did not look at all names'
    does_not_say 'has no series'
}

test_the_refusal_of_one_query_is_survived_and_quoted() {
    application web
    init_behind_proxy 0 400 avg_over_time
    says 'status 500: this query is not allowed'
    init_behind_proxy 1 400 'count without'
    says 'kind: Canary'
    says 'status 500: this query is not allowed'
    does_not_say 'has no label'
    init_behind_proxy 4 400 query
    says 'status 500: this query is not allowed'
}

[ -z "${HELM-}" ] || CASE=${CASE-chart} # the other cases do not call Helm
run_cases
