#!/usr/bin/env bash
# One chart, its MetricSeries and an incident that was saved from a pipe, through every command that reads manifests.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
PATH=$tools:$PATH
command -v helm >/dev/null || skip 'no helm'
cd "$work" || exit 1
exec </dev/null

mkdir -p chart/templates tests
echo '{apiVersion: v2, name: shop, version: 1.0.0}' >chart/Chart.yaml
echo '{min: 99, counter: http_requests_total}' >chart/values.yaml
sed '/namespace:/d; s/: web/: checkout/' "$root/docs/guides/shop/app.yaml" >chart/templates/app.yaml
cat >chart/templates/canary.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: checkout
  annotations:
    coalmine.dev/series: {{ .Values.counter }} status=code
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: checkout}
  service: {port: 80, targetPort: http}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [10, 50]
    metrics:
      - name: request-success-rate
        interval: 2m
        thresholdRange: {min: {{ .Values.min }}}
END
cat >tests/series.yaml <<'END'
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: checkout, namespace: prod}
spec:
  requests: 37
  series: [{name: http_requests_total, labels: {namespace: [prod], pod: [], code: []}}]
END
render() { # NAME [OPTION]...: as the file NAME.yaml, and as the folder NAME
    helm template shop chart "${@:2}" >"$1.yaml" && helm template shop chart "${@:2}" --output-dir "$1" >/dev/null || exit 1
}
render before
render after --set min=80
render misspelt --set counter=http_request_total
# This service fails about 13% of its requests from 14:02 to 14:15.
exits 0 "$coalmine" audit before -n prod --generate --since 7d --history shop.db --runs 100
exits 0 "$coalmine" audit - -n prod --history shop.db --runs 100 --incident '2026-01-10 14:02' --save tests/outage.yaml < <(cat before.yaml)

# each_way RENDERING EXIT TEXT COMMAND [OPTION]...: with a file, a folder, standard input and another pipe
each_way() {
    local way
    cd "$work"
    for way in "$1.yaml" "$1" - pipe; do
        case $way in
        -) exits "$2" "$coalmine" "${@:4}" -n prod - tests < <(cat "$1.yaml") ;;
        pipe) exits "$2" "$coalmine" "${@:4}" -n prod <(cat "$1.yaml") tests ;;
        *) exits "$2" "$coalmine" "${@:4}" -n prod "$way" tests ;;
        esac
        says "$3"
        does_not_say CM021
    done
}

test_check_finds_the_canary_of_the_scenarios() {
    each_way before 0 'no findings' check
}
test_the_simulations_take_the_traffic_of_the_series() {
    each_way before 0 '37 req/s' test --require-expect
    each_way before 0 '37 req/s' sweep --runs 10
    each_way before 1 '37 req/s' mutate --runs 10
    each_way before 0 '37 req/s' audit --runs 100 --since 1d -o wide
    each_way before 0 '37 req/s' tune --runs 100 --set analysis.threshold=2 --max-false-rollbacks 50%
}
test_the_other_commands_take_the_namespace() {
    each_way before 0 prod/checkout explain
    each_way before 0 'prod/checkout: Failed' simulate
    each_way before 0 'namespace: prod' render
    each_way before 0 prod/checkout prove --no-stories --mishaps 0
    each_way before 0 'provider: linkerd' convert --provider linkerd
    each_way before 0 'kind: Canary' init --provider istio
    each_way before 3 'no AlertProvider' alert
}
test_the_incident_runs_against_the_given_manifests() {
    each_way before 0 'tests/outage.yaml: rolled back' test
    each_way after 1 'FAILED tests/outage.yaml' test
}
test_a_scenario_takes_the_names_of_a_given_series() {
    mkdir tests
    cp "$work/tests/series.yaml" tests
    echo '{canary: {from: "-", name: checkout}, model: {requests: 50}, expect: {phase: Succeeded}}' >tests/healthy.yaml
    exits 0 "$coalmine" test -n prod "$work/before" tests
    does_not_say save-series
    exits 1 "$coalmine" test -n prod "$work/misspelt" tests
    says 'did you mean "http_requests_total"'
}
test_diff_runs_the_incident_against_each_side() {
    each_way after 1 'Failed → **Succeeded**' diff --runs 10 --exit-code before
    says '37 req/s'
    exits 0 "$coalmine" diff --runs 10 -n prod - after --scenarios tests < <(cat before.yaml)
    says 'Failed → **Succeeded**'
    says '37 req/s'
    exits 0 "$coalmine" diff --runs 10 -n prod before after tests/series.yaml
    says '37 req/s'
    exits 2 "$coalmine" diff before after misspelt
    says 'only BEFORE and AFTER are compared'
    exits 3 "$coalmine" diff before after absent
}
test_standard_input_is_read_only_if_the_arguments_lack_the_canary() {
    cd "$work"
    exits 0 "$coalmine" test before tests -n prod <after.yaml
    exits 1 "$coalmine" test tests -n prod <after.yaml
    exits 3 "$coalmine" test tests -n prod
    says 'name their folder too'
}
test_the_options_that_name_manifests_take_a_folder_and_a_pipe() {
    local way
    gzip -dc "$root/tests/golden/stored/flight-0.10.1.db.gz" >flight.db
    mkdir deploy
    cp "$work/before.yaml" deploy/another.yaml
    # The record has values only for the provider's own series.
    sed 's/checkout/podinfo/; s/min: 99/min: 100.5/; /coalmine.dev.series:/d' "$work/before.yaml" >deploy/podinfo.yaml
    for way in deploy -; do
        exits 0 "$coalmine" why flight.db test/podinfo --canary $way <deploy/podinfo.yaml
        exits 0 "$coalmine" prove -n prod "$work/before" --against $way --no-stories --mishaps 0 <deploy/another.yaml
        # An unknown name ends the command after it has read the files, and before it asks a server.
        exits 2 "$coalmine" metric --canary $way -n prod --name checkout "$work/tests" request-success <deploy/another.yaml
        says 'nor a metric of checkout'
        # No version meets that bound, so each of the three complete promotions becomes a rollback.
        exits 1 "$coalmine" replay flight.db test/podinfo --spec $way --fail-on flip --assume-last -q <deploy/podinfo.yaml
        says '3 of 4 releases would have ended differently'
    done
    # Of two namesakes, the one in the stated namespace counts.
    sed 's/^metadata:$/&\n  namespace: test/; /namespace: prod/d' deploy/podinfo.yaml >test.yaml
    sed 's/namespace: test/namespace: dev/; s/100.5/99/' test.yaml | cat - <(echo ---) test.yaml >both.yaml
    exits 1 "$coalmine" replay flight.db test/podinfo --spec both.yaml --fail-on flip --assume-last -q
    sed s/checkout/podinfo/ deploy/another.yaml >deploy/podinfo.yaml
    exits 0 "$coalmine" scenario flight.db test/podinfo --at 2026-01-01T00:01:00Z --refer-to - -o release.yaml <deploy/podinfo.yaml
    exits 0 "$coalmine" test deploy release.yaml
    says 'release.yaml: promoted'
}

plays_with_the_series() { # ARGUMENT...
    local url key
    : >"$work/url"
    "$coalmine" ui --port 0 -n prod "$@" >"$work/url" <"$work/before.yaml" &
    server=$!
    trap 'kill "$server"' EXIT
    while [ ! -s "$work/url" ] && kill -0 "$server"; do sleep 0.1; done
    url=$(sed 's|/#key=.*||' "$work/url") key=$(sed 's|.*#key=||' "$work/url")
    ask() { curl -fsS --noproxy '*' -H "Coalmine-Key: $key" -H 'Content-Type: application/json' "$@"; }
    ask "$url/api/v1/about" | jq 'first(.. | objects | select(.yaml and (.run | not))) | {yaml, file: .name, base: .yaml}' |
        ask --data-binary @- "$url/api/v1/play" | jq -e '.requests == 37 and .patch == "" and (.scenario | contains("namespace: prod"))'
    trap - EXIT
    kill "$server"
    wait "$server"
}
test_the_dashboard_takes_the_namespace_and_the_series() {
    cd "$work"
    plays_with_the_series - tests/series.yaml
    plays_with_the_series before tests
}

run_cases
