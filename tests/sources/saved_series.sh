#!/usr/bin/env bash
# `init --save-series` on a real Prometheus with the series of real servers. With that file, the Canary that init writes passes its tests,
# and each harmful edit of its queries fails one.
if ! command -v promtool >/dev/null || ! command -v prometheus >/dev/null; then
    echo "no prometheus"
    exit 77
fi
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/golden/queries/edits.sh
. tests/golden/queries/edits.sh
fail() { echo "FAILED $*"; failed=1; }
servers=(flask fastapi django grpc opentelemetry express spring caddy)

for name in "${servers[@]}" live-primary; do # each series grows by its value every 30 seconds, for more than an hour
    awk -v labels="namespace=\"shop\",pod=\"$name-5d4f8b7c9-x2k4p\"" -v now="$(date +%s)" '{
        value = $NF; series = $0; sub(/ [^ ]*$/, "", series); sub(/,}$/, "}", series)
        if (!sub(/\{/, "{" labels ",", series)) series = series "{" labels "}"
        for (n = 1; n <= 150; n++) printf "%s %.9g %d\n", series, n * value, now - 3900 + n * 30
    }' "tests/golden/init-servers/${name/live-primary/flask}.prom"
done >"$dir/history"
# One request a minute for six hours. They took 100ms, and 106ms in the last hour.
awk -v now="$(date +%s)" 'BEGIN {
    labels = "{namespace=\"shop\",pod=\"quiet-5d4f8b7c9-x2k4p\",status=\"200\"}"
    for (n = 0; n <= 380; n++) printf "http_request_duration_seconds_count%s %d %d\n", labels, n, now + (n - 360) * 60
    for (n = 0; n <= 380; n++) printf "http_request_duration_seconds_sum%s %.3f %d\n", labels, n / 10 + (n > 300) * (n - 300) * 0.006, now + (n - 360) * 60
}' >>"$dir/history"
echo '# EOF' >>"$dir/history"
promtool tsdb create-blocks-from openmetrics "$dir/history" "$dir/data" >"$dir/server.log" 2>&1 || fail "promtool: $(cat "$dir/server.log")"
echo 'global: {}' >"$dir/prometheus.yaml"
prometheus --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/data" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"

write_app() {
    local kind=http probe=/healthz
    [ "$1" != grpc ] || kind=grpc
    [ "$1" != spring ] || probe=/actuator/health/readiness
    cat >"$dir/app.yaml" <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: app, ports: [{name: $kind, containerPort: 8080}],
    readinessProbe: {httpGet: {path: $probe, port: 8080}}}]}}}}
END
}
init() { "$coalmine" init "$dir/app.yaml" --metrics-server http://prometheus:9090 "$@" 2>"$dir/said"; }

for name in "${servers[@]}"; do
    write_app "$name"
    rm -f "$dir/series.yaml"
    init --prometheus "$address" --queries --save-series "$dir/series.yaml" >"$dir/$name.yaml"
    init --prometheus "$address" >"$dir/named.yaml"
    "$coalmine" test --require-expect "$dir/named.yaml" "$dir/series.yaml" >"$dir/out" 2>&1 || fail "$name with named series: $(cat "$dir/out")"
    for canary in named "$name"; do # the pull request that adds it
        { cat "$dir/app.yaml"; echo ---; cat "$dir/$canary.yaml"; } >"$dir/added.yaml"
        "$coalmine" diff "$dir/app.yaml" "$dir/added.yaml" "$dir/series.yaml" >"$dir/out" 2>&1
        grep -q '^✓' "$dir/out" || fail "$name, $canary.yaml: $(head -n 3 "$dir/out")"
    done
    try_edits "$dir/$name.yaml" "$dir/series.yaml" "$dir/$name"
    # A mean has no quantile and no buckets to lose.
    [ "$applied" = "$(grep -q histogram_quantile "$dir/$name.yaml" && echo 10 || echo 8)" ] || fail "$name: $applied edits apply"
done

write_app quiet
rm "$dir/series.yaml"
init --prometheus "$address" --save-series "$dir/series.yaml" >/dev/null
grep -q '^  latency: {mean: 101ms}' "$dir/series.yaml" || fail "a quiet service is measured over all six hours: $(cat "$dir/said" "$dir/series.yaml")"

# Users made 100 requests in 30 seconds.
write_app flask
refuses() { # HINT: the file is another service's
    cp "$dir/series.yaml" "$dir/before.yaml"
    init --prometheus "$address" --save-series "$dir/series.yaml" >/dev/null
    [ $? = 4 ] && grep -qF "such as $dir/$1;" "$dir/said" || fail "another service's file: $(cat "$dir/said")"
    cmp "$dir/series.yaml" "$dir/before.yaml" || fail "another service's series were replaced"
}
refuses flask-series.yaml
sed -i 's/^  name: quiet/  name: flask/; s/^  namespace: shop/  namespace: staging/' "$dir/series.yaml"
refuses shop-flask-series.yaml
sed -i '/^  namespace: staging/d' "$dir/series.yaml" # it then fits any namespace
init --prometheus "$address" --save-series "$dir/series.yaml" >/dev/null
grep -q '^  requests: 3.33 ' "$dir/series.yaml" || fail "the usual traffic: $(cat "$dir/series.yaml")"
grep -qx '  errors: 2.00%' "$dir/series.yaml" || fail "two of them failed: $(cat "$dir/series.yaml")"
init "$dir/flask.yaml" --prometheus "$address" --save-series "$dir/again.yaml" >"$dir/out" || fail "a refresh: $(cat "$dir/said")"
cmp "$dir/series.yaml" "$dir/again.yaml" || fail 'a refresh writes another file'
grep -q '^kind: Canary' "$dir/out" || fail 'a refresh prints no Canary'
"$coalmine" check --fail-on warning "$dir/flask.yaml" "$dir/series.yaml" >"$dir/out" || fail "check: $(cat "$dir/out")"

# With --cluster, the Deployment, its Prometheus and then its Canary come from the API server.
cat >"$dir/services.yaml" <<END
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Service, metadata: {name: prometheus-server, namespace: shop, annotations: {test/backend: '$address'}},
  spec: {selector: {app: prometheus, component: server}, ports: [{port: 80, targetPort: 9090}]}}
END
in_cluster() { # NAME FILE...
    local cluster file files=()
    for file in crds "$dir/services.yaml" "$dir/app.yaml" "${@:2}"; do files+=(--apply "$file"); done
    rm -f "$dir/url" "$dir/again.yaml"
    "$coalmine" cluster --port 0 "${files[@]}" --write-kubeconfig "$dir/kubeconfig" >"$dir/url" &
    cluster=$!
    until_true test -s "$dir/url"
    "$coalmine" init --cluster "shop/$1" --kubeconfig "$dir/kubeconfig" --save-series "$dir/again.yaml" >"$dir/out" 2>"$dir/said" ||
        fail "init --cluster: $(cat "$dir/said")"
    kill "$cluster"
    sed "s/\bflask\b/$1/" "$dir/series.yaml" | cmp - "$dir/again.yaml" || fail "the cluster gives another file: $(cat "$dir/said")"
}
in_cluster flask
cp "$dir/out" "$dir/of-cluster.yaml"
"$coalmine" test --require-expect "$dir/of-cluster.yaml" "$dir/again.yaml" >"$dir/out" 2>&1 || fail "the cluster's Canary: $(cat "$dir/out")"
# Under a Canary, the pods that serve are those of the primary.
write_app live
sed -i 's/\bflask\b/live/g' "$dir/of-cluster.yaml"
in_cluster live "$dir/of-cluster.yaml"
"$coalmine" test --require-expect "$dir/out" "$dir/again.yaml" >"$dir/said" 2>&1 || fail "the Canary of a refresh in a cluster: $(cat "$dir/said")"
! grep 'resourceVersion\|uid:' "$dir/out" || fail "that Canary has the server's fields"

init --save-series "$dir/none.yaml" >/dev/null
[ $? = 2 ] || fail "without a Prometheus: $(cat "$dir/said")"
write_app absent
init --prometheus "$address" --save-series "$dir/none.yaml" >/dev/null
[[ $? = 3 && ! -e $dir/none.yaml ]] || fail "without series: $(cat "$dir/said")"
exit $failed
