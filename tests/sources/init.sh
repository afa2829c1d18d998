#!/usr/bin/env bash
# `init --prometheus` on a real Prometheus, with the series of real servers (tests/golden/init-servers). Each had 100 requests a step,
# of which 2 failed, and 200 probes. So the Canary's own query must answer 98 %, and more only where probes cannot be told apart.
if ! command -v promtool >/dev/null || ! command -v prometheus >/dev/null; then
    echo "no prometheus"
    exit 77
fi
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
recorded=tests/golden/init-servers
now=$(date +%s)
long=checkoutservicewithaverylongnamefromahelmchartinproduction
fail() { echo "FAILED $*"; failed=1; }

# history LABELS [SECONDS] [PAST]: the series on standard input grow by their value at each scrape, until long after now.
history() {
    awk -v labels="$1" -v step="${2:-30}" -v past="${3:-600}" -v now="$now" '{
        value = $NF; series = $0; sub(/ [^ ]*$/, "", series); sub(/,}$/, "}", series)
        if (!sub(/\{/, "{" labels ",", series)) series = series "{" labels "}"
        for (n = 1; n * step <= past + 1200; n++) printf "%s %.9g %d\n", series, n * value, now - past + n * step
    }'
}
pod() { echo "namespace=\"${2:-shop}\",pod=\"$1-5d4f8b7c9-x2k4p\""; }
failing() { echo "$1{$2=\"200\"} 98" && echo "$1{$2=\"503\"} 2"; }
{
    for name in flask fastapi django grpc opentelemetry express spring caddy; do
        history "$(pod "$name"),endpoint=\"metrics\",service=\"$name\"" <"$recorded/$name.prom"
    done
    # Neighbours that fail every request: another namespace, a longer name, a primary.
    for neighbour in "$(pod flask test)" "$(pod flask-api)" "$(pod flask-primary)"; do
        echo 'flask_http_request_duration_seconds_count{path="/items/1",status="500"} 1000' | history "$neighbour"
    done
    history 'kubernetes_namespace="shop",kubernetes_pod_name="annotated-5d4f8b7c9-x2k4p"' <"$recorded/express.prom"
    history "$(pod seldom)" 120 <"$recorded/express.prom"
    grep -v /items "$recorded/flask.prom" | history "$(pod unused)"
    echo 'process_cpu_seconds_total 1' | history "$(pod mute)"
    failing http_client_requests_total code | history "$(pod mute)"
    echo 'http_requests_total{path="/",code="500"} 9' | history "$(pod broken)"
    failing istio_requests_total response_code | history 'reporter="destination",destination_workload_namespace="shop",destination_workload="istio"'
    { failing response_total status_code | sed 's/200"/&,classification="success"/' && echo 'response_total{route_name="probe",classification="success"} 200'; } |
        history 'namespace="shop",deployment="linkerd",direction="inbound"'
    failing istio_requests_total response_code | history "$(pod meshed)"',reporter="destination",destination_workload_namespace="shop",destination_workload="meshed"'
    failing http_requests_total code | history "$(pod split)"
    echo 'http_requests_total{code="500"} 100' | history 'namespace="shop",pod="split-6b8c9d7f4-q7w2z"'
    failing nginx_ingress_controller_requests status | history 'namespace="shop",ingress="site"'
    failing traefik_service_request_duration_seconds_count code | history 'service="shop-web-80@kubernetescrd"'
    failing envoy_cluster_upstream_rq envoy_response_code | history 'envoy_cluster_name="shop_web_80"'
    # As OTLP brings them, with dots and without units. dotted.pl shows _DOT_ as a dot.
    sed -E 's/http_server_request_duration_seconds/http_DOT_server_DOT_request_DOT_duration/; s/http_route/http_DOT_route/
        s/http_response_status_code/http_DOT_response_DOT_status_code/' "$recorded/opentelemetry.prom" | grep ^http_DOT |
        history 'k8s_DOT_namespace_DOT_name="shop",k8s_DOT_pod_DOT_name="dotted-5d4f8b7c9-x2k4p"' 30 10800
    echo 'http_last_request_seconds{code="200"} 1' | history "$(pod mute)"
    failing http_requests_total code | history "$(pod store)"
    echo 'http_requests_total{code="200"} 5000' | history 'namespace="shop",pod="store-api-0"'
    printf '%s\n' 'jobs_processed_total{status="success"} 98' 'jobs_processed_total{status="failed"} 2' | history "$(pod mailer)"
    failing http_requests_total code | history 'namespace="shop",service="podless"'
    echo 'container_cpu_usage_seconds_total 1' | history "$(pod podless)"
    echo 'container_cpu_usage_seconds_total 1' | history "$(pod absent)"
    echo 'target_info 0' | history 'k8s_namespace_name="shop",k8s_pod_name="otlp-5d4f8b7c9-x2k4p"'
    echo 'http_requests_total{path="/"} 9' | history "$(pod codeless)"
    failing nginx_ingress_controller_requests status | history 'namespace="ingress",exported_namespace="renamed",ingress="site"'
    failing traefik_service_request_duration_seconds_count code | history 'service="metrics",exported_service="renamed-web-80@kubernetescrd"'
    failing http_requests_total code | history "$(pod twin)"',cluster="eu"'
    echo 'http_requests_total{code="200"} 900' | history "$(pod twin)"',cluster="us"'
    failing http_requests_total code | history "$(pod single)"',cluster="eu"'
    { failing requests_total code && printf '%s\n' 'http_server_duration_sum 4000' 'http_server_duration_count 100'; } | history "$(pod old-otel)"
    { failing http_requests_total code && printf '%s\n' 'http_latency_sum 4' 'http_latency_count 100'; } | history "$(pod unitless)"
    failing http_requests_total code | history "$(pod installed-primary)"
    # Kubernetes cuts the prefix of a pod's name at 58 characters.
    for owner in "${long:0:47}" "${long:0:50}" "${long:0:40}-primary"; do
        prefix=$owner-5d4f8b7c96-
        failing http_requests_total code | history "namespace=\"shop\",pod=\"${prefix:0:58}x2k4p\""
    done
    echo 'http_requests_total{code="500"} 100' | history "namespace=\"shop\",pod=\"${long:0:50}-primaryx2k4p\""
    # Requests until two hours ago, and none since.
    for ((n = -120; n <= 10; n++)); do echo "http_requests_total{$(pod office),code=\"200\"} $((n < -60 ? 1000 * (n + 121) : 61000)) $((now + 120 * n))"; done
    # A new pod fails 10 of its first 100 requests. Another one restarts, and then fails 10 of 100.
    sample() { echo "http_requests_total{namespace=\"shop\",pod=\"split-$1-q7w2z\",code=\"$2\"} $3 $((now - 3600 + $4))"; }
    sample 7777b 200 9 -50 && sample 7777b 200 90 -20 && sample 7777b 500 10 -20
    sample 8888b 200 5000 -140 && sample 8888b 200 90 -20 && sample 8888b 500 70 -140 && sample 8888b 500 10 -20
    echo '# EOF'
} >"$dir/history"
promtool tsdb create-blocks-from openmetrics "$dir/history" "$dir/data" >"$dir/server.log" 2>&1 || fail "promtool: $(cat "$dir/server.log")"
echo 'global: {}' >"$dir/prometheus.yaml"
prometheus --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/data" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"

# describe NAME: a Deployment of that name. NAMESPACE, PROBE and PORT change it.
describe() {
    name=$1
    cat >"$dir/app.yaml" <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $name, namespace: "${NAMESPACE-shop}"}, spec: {replicas: 4, selector: {matchLabels: {app: $name}},
  template: {metadata: {labels: {app: $name}}, spec: {containers: [{name: app, image: app, ports: [{name: ${PORT:-http}, containerPort: 8080}],
    readinessProbe: {httpGet: {path: "${PROBE:-/healthz}", port: 8080}}}]}}}}
END
}
# shellcheck source=tests/support/init_passes.sh
. tests/support/init_passes.sh
init() { # NAME [OPTION]...
    describe "$1"
    options=("${@:2}") && rm -f "$dir/queries.yaml"
    "$coalmine" init "$dir/app.yaml" --prometheus "$address" "${@:2}" >"$dir/canary.yaml" 2>"$dir/said"
    init_passes "$dir/canary.yaml" "$dir/said" >"$dir/checked" || fail "$name: $(cat "$dir/checked")"
}
says() { grep -qF -- "$1" "$dir/said" "$dir/canary.yaml" || fail "$name: no '$1' in: $(cat "$dir/said" "$dir/canary.yaml")"; }
never_says() { ! grep -F -- "$1" "$dir/said" "$dir/canary.yaml" || fail "$name: '$1'"; }
# measures METRIC LOW HIGH: as the operator would ask it. Today's version must pass, with the value of the query that --queries writes.
measures() {
    "$coalmine" metric --canary "$dir/canary.yaml" --metrics-server "$address" -o json "request-$1" >"$dir/answer" 2>"$dir/noted"
    jq -e ".verdict == \"pass\" and .value >= $2 and .value <= $3" "$dir/answer" >/dev/null || fail "$name: $1: $(cat "$dir/answer" "$dir/noted")"
    [ -e "$dir/queries.yaml" ] || "$coalmine" init "$dir/app.yaml" --prometheus "$address" --queries "${options[@]}" >"$dir/queries.yaml" 2>/dev/null
    "$coalmine" metric --canary "$dir/queries.yaml" --metrics-server "$address" -o json "$1" >>"$dir/answer" 2>"$dir/noted"
    jq -es --arg metric "$1" '(.[1].value - .[0].value | fabs) < (if $metric == "duration" then 1.001 else 1e-6 end)' "$dir/answer" >/dev/null ||
        fail "$name: $1 differs when it is written out: $(cat "$dir/answer" "$dir/noted")" # request-duration is cut to milliseconds
}
# A request took 20 ms at least. Probes are much faster, so they would pull a mean below that.
judges_users_only() {
    measures success-rate 97.99 98.01
    measures duration 20 10000
    never_says 'count as requests'
    never_says 'this Canary has no metric'
    never_says '{{'
}

for each in flask fastapi django opentelemetry express annotated; do
    init "$each" && judges_users_only
done
PROBE=/actuator/health/readiness init spring && judges_users_only
PORT=grpc init grpc && judges_users_only
NAMESPACE='' init express && says '98.00% succeeded'
init seldom && says 'interval: 5m' && judges_users_only
init caddy && says 'probes may count as requests' && says 'no failure was ever counted' && measures success-rate 100 100
PROBE=/ init express && says 'a probe asks for /'
init istio && measures success-rate 97.99 98.01
init linkerd && measures success-rate 97.99 98.01
init store && measures success-rate 97.99 98.01 && says 'interval: 1m  # between' && never_says 'interval: 2m' # a count needs no three scrapes
init mailer && says jobs_processed_total && measures success-rate 97.99 98.01 && never_says 'count as requests'
init office && says '100.00% succeeded'
init old-otel && measures duration 39.9 40.1
init unitless && says 'not checked: the name http_latency does not tell its unit'

# A store of several clusters
init single && says 'cluster="eu"' && measures success-rate 97.99 98.01
init twin --metrics-label cluster=eu && measures success-rate 97.99 98.01
init twin --metrics-label 'cluster=*' && measures success-rate 99.79 99.81
init twin --metrics-label cluster=asia && says 'none of its requests has cluster="asia"'
"$coalmine" init "$dir/app.yaml" --prometheus "$address" >"$dir/canary.yaml" 2>"$dir/said"
[[ $? = 2 && ! -s $dir/canary.yaml ]] || fail "two clusters: $(cat "$dir/said")"
says '(eu, us): choose one with --metrics-label cluster=NAME'

# The operator sends its login to its own server only, so the Canary names no server.
echo hunter2 >"$dir/token"
init store --metrics-server http://mimir:8080 --metrics-header X-Scope-OrgID:tenant7 --metrics-token-file "$dir/token"
says 'metricsServer: http://mimir:8080' && says 'X-Scope-OrgID: VALUE' && says 'tokenSecret:' && never_says tenant7 && never_says hunter2
! grep -E 'mimir|templateRef' "$dir/canary.yaml" || fail 'an address that gets no login'

# The first Canary had no metrics, and is installed: only the primary has pods.
init installed && mv "$dir/canary.yaml" "$dir/first.yaml"
init installed "$dir/first.yaml" && says '98.00% succeeded' && never_says '-primary-'

init "${long:0:47}" && measures success-rate 97.99 98.01
init "${long:0:50}" && measures success-rate 97.99 98.01
init "${long:0:40}" && mv "$dir/canary.yaml" "$dir/first.yaml"
init "${long:0:40}" "$dir/first.yaml" && says '98.00% succeeded'

audits() {
    "$coalmine" audit "$dir/app.yaml" --prometheus "$address" --history "$dir/$name.db" --runs 100 --since 1d -o json >"$dir/answer" 2>"$dir/said"
    jq -e '.notModelled == 0' "$dir/answer" >/dev/null || fail "audit of $name: $(cat "$dir/said" "$dir/answer")"
}
proxy_port=$(tests/cluster/free_port)
perl tests/sources/dotted.pl "$proxy_port" "$address" &
proxy=$!
with_dots() {
    local address=http://127.0.0.1:$proxy_port
    until_true curl -fs "$address/-/ready"
    init dotted && judges_users_only && says 'http.server.request.duration_count ' && says 'ignore.http.route='
    audits
}
with_dots
kill "$proxy"

# A forwarded port is no address for the operator.
init flask && never_says 127.0.0.1
init flask --metrics-server http://thanos:9090 && says 'metricsServer: http://thanos:9090'
init flask --queries --metrics-server http://thanos:9090 && says 'address: http://thanos:9090' && says 'name: flask-duration'

finds_nothing() {
    says "$1"
    says 'metrics: []'
    sed '/^  Steps/q' "$dir/said" | grep -q '^warning: this Canary has no metric or test for errors' || fail "$name: no warning in: $(cat "$dir/said")"
}
init absent && finds_nothing 'no series of the pods absent-* in namespace shop'
init podless && finds_nothing 'http_requests_total{service="podless"} has no label for the pod'
init otlp && finds_nothing 'otlp.promote_resource_attributes'
init codeless && finds_nothing 'http_requests_total has no label that tells a success from a failure'
init mute && finds_nothing 'no series of its pods counts requests'
init unused && finds_nothing 'has counted no real request'
NAMESPACE='' init flask && finds_nothing 'several namespaces'
init broken && says 'warning: only 0.0% of its requests succeed today'

# In place, only series with the name of a pod tell the versions apart.
init flask --in-place && judges_users_only
init meshed --in-place && says istio_requests_total && says 'istio pod=pod' && measures success-rate 97.99 98.01
init istio --in-place && finds_nothing 'no series of the pods istio-*'
init split --in-place
rate() { "$coalmine" metric --canary "$dir/canary.yaml" --metrics-server "$address" -o json "$@" request-success-rate 2>/dev/null | jq '.value | round'; }
rates="$(rate --hash 5d4f8b7c9) $(rate --hash 6b8c9d7f4) $(rate)"
[ "$rates" = '98 0 49' ] || fail "the old version, the new one, and both: $rates"
at=$(date -u -d "@$((now - 3600))" +%FT%TZ)
rates="$(rate --hash 7777b --at "$at") $(rate --hash 8888b --at "$at")"
[ "$rates" = '90 90' ] || fail "a new pod, and a restarted one: $rates"

for name in nginx traefik contour; do # a gateway is tried with the Service that it leads to today
    sed 's/, namespace: [a-z]*//' "tests/golden/init/$name.yaml" | "$coalmine" init - -n shop --prometheus "$address" >"$dir/canary.yaml" 2>"$dir/said"
    says '98.00% succeeded'
    says 'thresholdRange: {min: 96}'
done
name='an Ingress without series'
sed 's/, namespace: [a-z]*//' tests/golden/init/nginx.yaml |
    "$coalmine" init - -n empty --prometheus "$address" --load-tester http://tester.test/ >"$dir/canary.yaml" 2>"$dir/said" || fail "$name: $(cat "$dir/said")"
never_says request-duration && never_says warm-up
for name in nginx traefik; do # scraped without honorLabels
    sed 's/, namespace: [a-z]*//' "tests/golden/init/$name.yaml" | "$coalmine" init - -n renamed --prometheus "$address" >"$dir/canary.yaml" 2>"$dir/said"
    says '98.00% succeeded' && says 'prefix=exported_'
done

# A store as Google's and Azure's, behind a proxy that takes no long address.
proxy_port=$(tests/cluster/free_port)
perl tests/sources/strict.pl "$proxy_port" "$address" &
proxy=$!
trap 'kill "$proxy"; finish' EXIT
strictly() {
    local address=http://127.0.0.1:$proxy_port
    until_true curl -fs "$address/-/ready"
    "$@"
}
strictly init express && judges_users_only
strictly init annotated && judges_users_only
"$coalmine" init "$dir/app.yaml" --prometheus "$address/elsewhere" >"$dir/canary.yaml" 2>"$dir/said"
[[ $? = 4 && ! -s $dir/canary.yaml ]] || fail "a wrong address: $(cat "$dir/said")"

# With --cluster, the only Prometheus is found, and asked through the API server.
name=cluster
prometheus_service() { # NAMESPACE NAME SPEC [ADDRESS]
    echo "---
{apiVersion: v1, kind: Namespace, metadata: {name: $1}}
---
{apiVersion: v1, kind: Service, metadata: {name: $2, namespace: $1, annotations: {test/backend: '${4:-$address}'}}, spec: {$3}}"
}
in_cluster() { # COMMAND...: in a cluster with app.yaml and the Services on standard input
    { echo '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}' && awk '!/kind: Namespace/ || !seen[$0]++'; } >"$dir/services.yaml"
    rm -f "$dir/url"
    "$coalmine" cluster --port 0 --apply crds --apply "$dir/services.yaml" --apply "$dir/app.yaml" --write-kubeconfig "$dir/kubeconfig" >"$dir/url" &
    local cluster=$!
    until_true test -s "$dir/url"
    (program=$(realpath "$coalmine") && cd "$dir" && "$program" "$@" --kubeconfig kubeconfig >canary.yaml 2>said) || fail "$*: $(cat "$dir/said")"
    kill "$cluster"
}
stack() {
    prometheus_service monitoring prometheus-operated 'clusterIP: None, selector: {app.kubernetes.io/name: prometheus}, ports: [{name: web, port: 9090}]'
    prometheus_service monitoring stack-prometheus 'selector: {app.kubernetes.io/name: prometheus, operator.prometheus.io/name: stack}, ports: [{name: http-web, port: 9090}]'
    prometheus_service monitoring stack-prometheus-node-exporter 'selector: {app.kubernetes.io/name: prometheus-node-exporter}, ports: [{port: 9100}]'
}
community() { prometheus_service old prometheus-server 'selector: {app: prometheus, component: server}, ports: [{port: 80, targetPort: 9090}]' "$@"; }
init store
in_cluster init shop/store < <(stack)
says 'Service monitoring/stack-prometheus' && says 'metricsServer: http://stack-prometheus.monitoring:9090' && says '98.00% succeeded'
in_cluster init shop/store < <(stack && community)
says 'service/stack-prometheus' && says 'service/prometheus-server' && says 'metrics: []'
in_cluster init shop/store --prometheus "$address" < <(community "$address/elsewhere")
says '98.00% succeeded' && never_says prometheus-server
in_cluster init shop/store < <(community "$address/elsewhere")
says 'cannot ask Service old/prometheus-server' && says 'metrics: []'
in_cluster init shop/store < <(prometheus_service old prometheus-alertmanager 'selector: {app: prometheus, component: alertmanager}, ports: [{name: http, port: 80}]')
says 'no Service of a Prometheus' && says 'metrics: []'
init office && in_cluster audit --runs 100 --since 1d -o json < <(community)
says 'Service old/prometheus-server' && says '"past":"recorded"' && says '"notModelled":0'
says '"scrapeSeconds":null' # its queries count every request, whenever the scrapes are
# A server that was found gets no Secret, so the audit does not look for one.
init office --queries --metrics-server http://thanos:9090
{ echo --- && sed 's|^    address: .*|&\n    secretRef: {name: nowhere}|' "$dir/canary.yaml"; } >>"$dir/app.yaml"
grep -q secretRef "$dir/app.yaml" || fail 'the template has no Secret'
in_cluster audit --runs 100 --since 1d --refresh -o json < <(community)
says '"notModelled":0' && never_says firstCanary
# The audit of a cluster has a line for each service, and counts the others by their reason. Its page says the same.
for each in office absent gone mute codeless podless otlp unused twin; do
    describe "$each" && echo --- && cat "$dir/app.yaml"
done >"$dir/apps.yaml"
mv "$dir/apps.yaml" "$dir/app.yaml"
in_cluster audit --runs 100 --since 1d --db audit.db < <(community)
[[ $(head -n 1 "$dir/canary.yaml") == 'In 1 service, a Canary would'* ]] || fail "the headline: $(cat "$dir/canary.yaml")"
never_says Objective && never_says 'another reason' && says '8 Deployments could not be analysed'
says '2  Prometheus does not scrape the pods' && says 'shop/absent, shop/gone' && says '2  the metrics do not name the pod'
! sed 's/→/-/' "$dir/canary.yaml" | grep '.\{101\}' || fail 'a line of more than 100 columns'
if command -v gnuplot >/dev/null; then
    failed_requests=$(grep -oE '[0-9,]+ → [0-9,]+' "$dir/canary.yaml") || fail "no line for office: $(cat "$dir/canary.yaml")"
    "$coalmine" report "$dir/audit.db" --html -o "$dir/audit.html" 2>"$dir/said" && mv "$dir/audit.html" "$dir/canary.yaml"
    says '<h1>In 1 service, a Canary would' && says "$failed_requests" && says 'shop/absent, shop/gone' && never_says 'the objective'
fi

# The smoke test runs against this Prometheus, which answers a page with 302, 404 or 503.
init absent --load-tester http://tester/
smoke() { # ADDRESS
    sed -n '/cmd: |/,$p' "$dir/canary.yaml" | sed "1d; s|http://absent-canary.shop:8080/|$1|" | bash >"$dir/smoke" 2>&1
}
smoke "$address/" || fail "the smoke test of a good version: $(cat "$dir/smoke")"
smoke "$address/no-such-page" || fail "the smoke test of a version without that page: $(cat "$dir/smoke")"
! smoke "'$address/api/v1/query?query=up\&timeout=0'" || fail 'the smoke test passes a 503'
! smoke "http://127.0.0.1:$(tests/cluster/free_port)/" || fail 'the smoke test passes without an answer'

# A native histogram. Prometheus takes no samples that are older than its blocks, so it starts anew.
if has_native_histograms; then
    kill "$server"
    wait "$server"
    prometheus --web.enable-remote-write-receiver --enable-feature=native-histograms \
        --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/native" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
    server=$!
    until_true curl -fs "$address/-/ready"
    perl tests/sources/native.pl $(($(date +%s) + 540)) namespace shop pod native-5d4f8b7c9-x2k4p path /items | remote_write
    init native && measures success-rate 100 100 && measures duration 200 250 && says 'max: 400' &&
        measures mean-duration 59.99 60.01 && says 'max: 120}'
    strictly audits # its query of the buckets is too long for an address
    for canary in canary queries; do
        sed 's/max: 120}/max: 55}/' "$dir/$canary.yaml" | "$coalmine" audit - --prometheus "$address" --history "$dir/mean-$canary.db" --runs 100 --since 5h -o json 2>"$dir/said" |
            jq -e '.canaries[0].falseRollbacks.p == 1' >/dev/null || fail "native, $canary: audit misses the mean of 60 ms: $(cat "$dir/said")"
    done
fi
exit $failed
