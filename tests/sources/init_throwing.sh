#!/usr/bin/env bash
# Does the Canary of `init --prometheus` stop a version whose handler throws? The series are those of real servers
# (tests/golden/init-servers). docs/reference/frameworks.md has the result.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
recorded=$root/tests/golden/init-servers
now=$(($(date +%s) / 60 * 60)) broke=$((now - 1200))
seeing=(flask fastapi django grpc opentelemetry aiohttp starlette multiprocess express spring)

labelled() { # NAME NAMESPACE: as a scrape would store the series on standard input, which drops empty labels
    LC_ALL=C sed -E "s/[a-z_]+=\"\",//g; s/\{/{namespace=\"$2\",pod=\"$1-5d4f8b7c9-x2k4p\",/"
}
# At each scrape, a series grows by its value in NAME.prom. From the time FROM on, the counters grow as in NAME.throws.
server() { # NAME NAMESPACE FROM
    awk -v now="$now" -v from="$3" '{ value = $NF; sub(/ [^ ]*$/, "") } NR == FNR { throws[$0] = value; next }
        /^[a-z_]*(http|grpc)[a-z_]*[{]/ && !/_size_|_created/ {
            for (t = now - 5700; t < now + 1800; t += 30)
                printf "%s %.9g %d\n", $0, (total[$0] += (t > from && ($0 in throws)) ? throws[$0] : value), t
        }' "$recorded/$1.throws" "$recorded/$1.prom" | labelled "$1" "$2"
}
{
    for name in "${seeing[@]}" caddy; do
        server "$name" shop $((now + 3600))
        server "$name" broken $broke
    done
    # The scrapes fill ten minutes. They are repeated, so that the series last as long as the test.
    for start in -600 0 600 1200; do
        awk -v start=$((now + start)) '{ $NF = start + 30 * $NF; print }' "$recorded/gunicorn.scrapes"
    done | labelled gunicorn shop | sort -s -k1,1
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
address=http://$address

init() { # CODE NAME [OPTION]...: broken.yaml is then the same Canary for the pods that throw
    local port=http probe=/healthz
    [ "$2" != grpc ] || port=grpc
    [ "$2" != spring ] || probe=/actuator/health/readiness
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $2, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $2}},
  template: {metadata: {labels: {app: $2}}, spec: {containers: [{name: app, image: app, ports: [{name: $port, containerPort: 8080}],
    readinessProbe: {httpGet: {path: $probe, port: 8080}}}]}}}}
END
    exits "$1" "$coalmine" init app.yaml --prometheus "$address" "${@:3}"
    cp "$out" canary.yaml
    sed 's/namespace: shop/namespace: broken/' canary.yaml >broken.yaml
}
check() { # FILE METRIC
    "$coalmine" metric --canary "$1" --metrics-server "$address" -o json "$2" | jq -r '"\(.verdict) \(.value | round)"'
}
replay() { # FILE [OPTION]...
    "$coalmine" audit "$@" --incident $broke --runs 100 -o json >"$out" || true
    jq '.canaries[0] | .rollback.p >= 0.95 and .healthyPromoted >= 0.5' "$out" # the pods show no deploy, so `stopped` is null
}

test_the_canary_stops_a_version_that_throws() {
    for name in "${seeing[@]}"; do
        echo "$name"
        init 0 "$name"
        says '95% of the versions'
        does_not_say 'no failure was ever counted'
        does_not_say 'cannot be left out'
        equals "$(check canary.yaml request-success-rate), $(check broken.yaml request-success-rate)" 'pass 98, fail 50'
        equals "$(replay broken.yaml --prometheus "$address")" true
        does_not_say 'have no status'
        init 0 "$name" --queries
        equals "$(check canary.yaml success-rate), $(check broken.yaml success-rate)" 'pass 98, fail 50'
    done
}
test_init_says_that_caddy_has_counted_no_failure() {
    init 0 caddy
    says 'no failure was ever counted'
    says 'a pod without traffic would pass'
    equals "$(check broken.yaml request-success-rate)" 'pass 100'
}
test_init_refuses_the_counters_of_several_workers() {
    init 1 gunicorn
    says 'the counter resets all the time'
    says 'multiprocess mode'
    does_not_say 'Stops '
}
test_an_older_canary_keeps_its_queries_and_audit_says_what_it_misses() {
    init 0 aiohttp
    mv broken.yaml newer.yaml
    sed 's/ missing-status=failed//' newer.yaml >older.yaml
    equals "$(check older.yaml request-success-rate)" 'pass 100'
    equals "$(replay older.yaml --prometheus "$address")" false
    says 'some requests have no status in the label http_response_status_code'
    exits 0 "$coalmine" audit older.yaml --prometheus "$address" --since 2h --runs 100 -o wide
    says missing-status=failed
    # The history of the older Canary still answers for the newer one, and says what it lacks.
    equals "$(replay newer.yaml --history history.db)" false
    says 'fetched without missing-status=failed'
    equals "$(replay newer.yaml --prometheus "$address")" true
    init 0 aiohttp --queries
    sed 's/=~"\[1-4\]..|0"/!~"5.."/' broken.yaml >older.yaml
    equals "$(replay older.yaml --prometheus "$address")" false
    says 'counts them as successes'
}

run_cases
