#!/usr/bin/env bash
# A real Prometheus scrapes a real operator and its standby replica, with the configuration of the chart's Prometheus.
# The operator takes one release to its end, rolls another back and holds a third: every query
# of the dashboards and of the alerts then has data, the alerts fire for what went wrong and for nothing else, and docs/operations/monitoring.md lists every series.
#   HOLD=1   goes on until it is interrupted, to try queries by hand
# shellcheck disable=SC2016,SC2317 # queries have dollars; until_true and trap call functions
set -u
build=${BUILD:-build}
command -v promtool >/dev/null || { echo "no prometheus"; exit 77; }
files=charts/coalmine
dir=$(mktemp -d)
pids=()
finish() {
    [ ${#pids[@]} = 0 ] || kill "${pids[@]}" 2>/dev/null
    wait
    rm -rf "$dir"
}
trap finish EXIT
trap 'exit 1' INT TERM
failed=0
fail() { echo "FAILED - $*"; failed=1; }
ok() { [ $failed = 1 ] || echo "ok - $*"; }
die() { fail "$*"; tail -n 5 "$dir"/*.log | cut -c1-300; exit 1; }
. tests/support/until.sh

# ---- three Canaries on ingress-nginx; the metric server says 99 for one and 10 for the others -----------------------
port=$(tests/cluster/free_port)
prometheus=http://127.0.0.1:$port
for name in good bad held; do
    query="vector(99)"
    [ $name = good ] || query="vector(10)"
    cat <<Y
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: $name, namespace: default}
spec:
  selector: {matchLabels: {app: $name}}
  template:
    metadata: {labels: {app: $name}}
    spec: {containers: [{name: c, image: "x:1"}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: $name, namespace: default}
spec:
  ingressClassName: nginx
  rules: [{host: $name.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: $name, port: {number: 80}}}}]}}]
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: $name, namespace: default}
spec: {provider: {type: prometheus, address: "$prometheus"}, query: "$query"}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $name, namespace: default}
spec:
  provider: nginx
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $name}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: $name}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 1
    stepWeight: 50
    maxWeight: 50
    metrics: [{name: share, templateRef: {name: $name}, thresholdRange: {min: 50}, interval: 1m}]
Y
done >"$dir/all.yaml"
"$build/coalmine" cluster --port 0 --apply crds/canary.yaml --apply crds/metrictemplate.yaml --apply crds/alertprovider.yaml \
    --apply "$dir/all.yaml" --write-kubeconfig "$dir/kubeconfig" >"$dir/url" 2>"$dir/cluster.log" &
pids+=($!)
until_true test -s "$dir/url" || die "no cluster"
api=$(grep -o 'http://[^ ]*' "$dir/url" | head -n 1)
start_operator() { # POD: adds its target to $targets, and leaves its address in $address
    "$build/coalmine" operator --kubeconfig "$dir/kubeconfig" --metrics-server "$prometheus" --port 0 --record "$dir/$1.db" \
        --enable-leader-election --leader-election-namespace default 2>"$dir/$1.log" &
    pids+=($!)
    until_true grep -q '^listening on port' "$dir/$1.log" || die "the operator $1 does not start"
    address=127.0.0.1:$(sed -n 's/^listening on port //p' "$dir/$1.log")
    # Each pod has a template hash of its own, as during an upgrade.
    local pod=__meta_kubernetes_pod
    targets+="{targets: ['$address'], labels: {__meta_kubernetes_namespace: coalmine-system, ${pod}_name: $1, ${pod}_label_pod_template_hash: $1, \
${pod}_annotation_prometheus_io_scrape: 'true', ${pod}_label_app_kubernetes_io_name: coalmine, ${pod}_label_app_kubernetes_io_instance: coalmine}}, "
}
phases() { [ "$(curl -sf --noproxy '*' "$api/apis/flagger.app/v1beta1/namespaces/default/canaries" | jq -r '[.items[].status.phase] | join(" ")')" = "$1" ]; }
targets=
start_operator leader
operator=$address
until_true phases "Initialized Initialized Initialized" || die "the Canaries were not taken up"
start_operator standby
# Keep the job for pods, without the lines that the chart leaves out for Prometheus 2.
sed -E -e '/^- job_name: envoy/,$d; /fallback_scrape_protocol|keep_dropped_targets/d' -e "s|kubernetes_sd_configs:.*|static_configs: [$targets]|" \
    -e 's/scrape_interval: .*/scrape_interval: 1s\n  evaluation_interval: 1s/' "$files/files/prometheus.yml" >"$dir/prometheus.yaml"
echo "rule_files: ['$PWD/$files/files/alerts.yaml']" >>"$dir/prometheus.yaml"
promtool check config "$dir/prometheus.yaml" >"$dir/promtool" 2>&1 || die "promtool: $(cat "$dir/promtool")"
prometheus --config.file "$dir/prometheus.yaml" --storage.tsdb.path "$dir/tsdb" --web.listen-address "127.0.0.1:$port" >"$dir/prometheus.log" 2>&1 &
pids+=($!)
ask() { curl -sf --noproxy '*' --data-urlencode "query=$1" "$prometheus/api/v1/query"; }
count() { ask "$1" | jq -e '.data.result | length'; }

# ---- one release of each ----------------------------------------------------------------------------------------------
push() { # NAME IMAGE
    curl -sf --noproxy '*' -X PATCH -H 'Content-Type: application/merge-patch+json' "$api/apis/apps/v1/namespaces/default/deployments/$1" \
        -d '{"spec": {"template": {"spec": {"containers": [{"name": "c", "image": "'"$2"'"}]}}}}' >/dev/null || die "no release of $1"
}
"$build/coalmine" pause default/held --kubeconfig "$dir/kubeconfig" >"$dir/pause.log" 2>&1 || die "no pause"
for name in good bad held; do push $name x:2; done
until_true phases "Failed Succeeded Initialized" || die "the releases did not end as they should"
# The alerts keep these pod labels, so each replica raises its own.
scraped() { [ "$(count 'flagger_canary_successes_total > 0 or flagger_canary_failures_total > 0')" = 2 ] && [ "$(count 'ALERTS{alertname="RolloutFailed"}')" = 2 ]; }
until_true scraped || die "Prometheus has not seen the ends of the releases"
if [ -n "${HOLD:-}" ]; then echo "$prometheus, $operator"; wait; fi
ended=$(($(date +%s) + 1)) # the next whole second: what has been scraped lies before it

# ---- the dashboards ---------------------------------------------------------------------------------------------------
# The numbers that a query gave at any time of the run, for any Canary. What stands in for nothing, `or vector(0)`, is no answer.
numbers() {
    local query name
    for name in good bad held; do
        query=$(sed -e 's/\$metric/share/g' -e 's/ or vector(0)$//' -e 's/\$__rate_interval/30s/g' -e 's/\$namespace/default/g' -e "s/\\\$name/$name/g" <<<"$1")
        curl -sf --noproxy '*' --data-urlencode "query=$query" -d "start=$((ended - 300))" -d "end=$ended" -d step=1 "$prometheus/api/v1/query_range" |
            jq -r '.data.result[].values[][1] | select(. != "NaN")'
    done
}
queries=0
for board in "$files"/dashboards/*.json; do
    # Without colours of its own, Grafana paints a number green below 80 and red from there.
    jq -e 'all(.panels[] | select(.type == "stat" and .options.colorMode != "none"); .fieldConfig.defaults | .mappings or .thresholds)' "$board" >/dev/null ||
        fail "$board has a number in Grafana's default colours"
    # The panels that need the series of meshes are in tests/unit/test_builtin_series.c.
    jq -r '(.uid as $board | .panels[] | select($board != "coalmine-sides" or .repeat) | .targets[].expr),
           (.templating.list[].query.query? // empty | capture("^label_values\\((?<q>.*), *[a-z]+\\)$").q)' "$board" >"$dir/queries" ||
        fail "$board cannot be read"
    while IFS= read -r query; do
        [ -n "$(numbers "$query")" ] || fail "$(basename "$board"): no data for $query"
        queries=$((queries + 1))
    done <"$dir/queries"
done
[ $queries -gt 30 ] || fail "only $queries queries were found"
ok "$queries queries of the dashboards have data"
value() { ask "$1" | jq -r '[.data.result[].value[1]] | join(" ")'; }
panel() { # BOARD TITLE TARGET NAME: what it shows now
    value "$(jq -r --arg title "$2" "first(.panels[] | select(.title == \$title)).targets[$3].expr" "$files/dashboards/$1.json" |
        sed -e 's/\$namespace/default/g' -e "s/\\\$name/$4/g" -e 's/\$metric/share/g')"
}
[ "$(panel rollout '$metric' 0 bad), $(panel rollout '$metric' 1 bad)" = "10, 50" ] || fail "the metric is not drawn with its bound"
[ "$(panel rollout State 0 held) $(panel rollout State 0 good) $(panel rollout State 0 bad)" = "0 1 2" ] || fail "the states are wrong"
ok "a metric is drawn with its bound, and a held push is under way"
while IFS=: read -r board title want; do
    got=$(panel "$board" "$title" 0 good)
    [ "$got" = "$want" ] || fail "$board: $title shows '$got', expected $want"
done <<END
rollouts:Canaries:3
rollouts:In progress:1
rollouts:Failed now:1
rollouts:Promoted:1
rollouts:Failed releases:1
rollout:New version traffic:0
rollout:Promoted:1
operator:Operators:2
END
checks=$(jq '.panels[] | select(.title == "Last value of each check")' "$files/dashboards/rollouts.json")
rows=$(ask "$(jq -r '.targets[0].expr | sub("[$]namespace"; "default")' <<<"$checks")" | jq -r --argjson panel "$checks" '
    ($panel.transformations[0].options.excludeByName | keys | map([.])) as $hidden
    | [.data.result[] | [(.metric | delpaths($hidden) | to_entries | sort_by(.key)[].value), .value[1]] | join(" ")] | sort | join(", ")')
[ "$rows" = "share bad default 10, share good default 99" ] || fail "the table of checks shows: $rows"
ok "two replicas count each Canary once, and the table of checks has no column for a pod's labels"

# ---- the alerts -------------------------------------------------------------------------------------------------------
promtool check rules "$files/files/alerts.yaml" >"$dir/promtool" 2>&1 || fail "promtool: $(cat "$dir/promtool")"
promtool test rules tests/simkube/alerts.yaml >"$dir/promtool" 2>&1 || fail "promtool: $(cat "$dir/promtool")"
curl -sf --noproxy '*' "$prometheus/api/v1/rules" >"$dir/rules"
jq -e '[.data.groups[].rules[] | select(.health != "ok")] == []' "$dir/rules" >/dev/null || fail "an alert cannot be evaluated: $(cat "$dir/rules")"
firing=$(jq -r '[.data.groups[].rules[].alerts[] | select(.state == "firing") | .labels.alertname + " " + (.labels.name // "")] | join(", ")' "$dir/rules")
[ "$firing" = "RolloutFailed bad, RolloutFailed bad" ] || fail "these alerts fire: $firing"
[ "$(value 'count by (name) (ALERTS{alertname="RolloutStuck", name="held"})')" = 2 ] || fail "RolloutStuck does not count the hours of the held push"
[ "$(value 'sum(coalmine_api_failures_total)')" = 0 ] || fail "expected answers count as failures: $(ask coalmine_api_failures_total)"
ok "the alerts fire for the release that failed, and for nothing else"
push bad x:1
has_ended() { [ "$(count 'ALERTS{alertname="RolloutFailed"}')" = 0 ]; }
until_true has_ended || fail "RolloutFailed goes on after the revert"
[ "$(value 'flagger_canary_status{name="bad"}') $(panel rollout State 0 bad)" = "2 1" ] || fail "the revert shows wrongly"
ok "RolloutFailed ends with the revert, and Flagger's series keeps its value"

# ---- the page ---------------------------------------------------------------------------------------------------------
page=docs/operations/monitoring.md
curl -sf --noproxy '*' "http://$operator/metrics" | sed -n 's/^# TYPE \([a-z_]*\) .*/\1/p' | sort >"$dir/series"
grep -oE '`(flagger|coalmine|process)_[a-z_]+`' $page | tr -d '`' | sort -u >"$dir/listed"
[ -z "$(comm -3 "$dir/series" "$dir/listed")" ] || fail "$page and /metrics differ (left: not on the page): $(comm -3 "$dir/series" "$dir/listed")"
for alert in $(jq -r '.data.groups[].rules[].name' "$dir/rules"); do
    grep -q "^| $alert | " $page || fail "$page does not say what $alert means"
done
ok "$(wc -l <"$dir/series") series and the alerts are on the page"
exit $failed
