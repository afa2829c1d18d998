#!/usr/bin/env bash
# `init` subtracts only the probes that a counter may have, and `audit` says when it may have many.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))

counter() { # APP LABELS RPS [ERRORS]: three hours of it, from four pods
    awk -v name="$1" -v labels="$2" -v rps="$3" -v errors="${4-0}" -v now="$now" 'BEGIN {
        for (pod = 1; pod <= 4; pod++) {
            of_pod = "namespace=\"shop\",job=\"pods\",instance=\"10.0.0." pod ":80\",pod=\"" name "-5d4f8b7c9-x2k4" substr("pqrs", pod, 1) "\""
            for (s = 0; s < 3.5 * 3600; s += 30) {
                at = now - 3 * 3600 + s + (labels ~ /replica="b"/ ? 22 : 7)
                printf "http_requests_total{%s%s,code=\"200\"} %d %d\n", of_pod, labels, s * rps / 4 * (1 - errors), at
                if (errors > 0) {
                    printf "http_requests_total{%s%s,code=\"500\"} %d %d\n", of_pod, labels, (s + 97 * pod) * rps / 4 * errors, at
                    printf "up{%s%s} 1 %d\n", of_pod, labels, at
                }
            }
        }
    }'
}
probes=0.8 # four pods, each with a probe in five seconds
catch_alls=(unmatched / '/**' /:slug /other)
{
    counter pathless '' 1.2
    counter busy '' 20
    counter labelled ',path="/cart"' 0.4 && counter labelled ',path="/healthz"' $probes
    counter skipping ',path="/cart"' 1
    counter scanned ',path="/cart"' 1.9 && counter scanned ',path="unmatched"' 0.1
    for i in "${!catch_alls[@]}"; do
        counter "hiding$i" ',path="/cart"' 2 && counter "hiding$i" ",path=\"${catch_alls[i]}\"" $probes
    done
    for replica in a b; do counter replicated ",replica=\"$replica\"" 2 0.004; done
    for container in app proxy; do counter containers ",container=\"$container\"" 2 0.004; done
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
fetch=(--prometheus "http://$address")

init() { # CODE NAME [OPTION]...
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $2, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $2}},
  template: {metadata: {labels: {app: $2}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}],
    readinessProbe: ${probe-"{httpGet: {path: /healthz, port: 8080}, periodSeconds: 5}"}}]}}}}
END
    exits "$1" "$coalmine" init app.yaml "${fetch[@]}" "${@:3}"
    cp "$out" canary.yaml
}
audit() { # the text, with its lines joined, is then in $out, and the JSON in `result`
    local command=("$coalmine" audit app.yaml canary.yaml "${fetch[@]}" --since 2h --until "$(date -u -d "@$now" +%FT%TZ)" --runs 100)
    "${command[@]}" -o json | jq '.canaries[0]' >result
    "${command[@]}" | tr -s ' \n' ' ' >"$out"
    : >"$err"
}
has() { jq -e "$1" result >/dev/null || fail "not $1 in:"$'\n'"$(cat result)"; }
saves_requests() { # NAME RPS
    init 0 "$1" --save-series "$1.yaml"
    sed -n 's/^  requests: \([0-9.]*\).*/\1/p' "$1.yaml" | jq -e "debug | . / $2 - 1 | fabs < 0.05"
}

test_probes_that_the_library_skips_are_not_subtracted() {
    saves_requests skipping 1
    saves_requests scanned 2
}
test_probes_under_a_catch_all_are_subtracted() {
    for i in "${!catch_alls[@]}"; do saves_requests "hiding$i" 2; done
}
test_audit_names_probes_that_may_count() {
    for options in '' --queries; do
        # shellcheck disable=SC2086 # none, or one word
        init 0 pathless $options
        audit
        says '67% of them may be probes'
        has '.flaw == null'
    done
}
test_audit_does_not_name_few_or_filtered_probes() {
    for name in busy labelled; do
        for options in '' --queries; do
            # shellcheck disable=SC2086 # none, or one word
            init 0 $name $options
            audit
            says 'false rollbacks'
            does_not_say 'may be probes'
        done
    done
}
test_selecting_one_of_two_scrapes_ends_the_warning() {
    probe=null init 1 replicated
    says twice
    probe=null init 0 replicated --metrics-label replica=a
}
test_one_address_that_is_scraped_for_each_container_counts_once() {
    probe=null init 1 containers
    audit
    has '.modelled | any(test("its pods are scraped twice"))'
    has '.history | .requests / .secondsWithData - 2 | fabs < 0.05'
}
test_the_mean_of_two_scrapes_keeps_its_halves_of_failures() {
    probe=null init 1 replicated
    audit
    has '.history | .failed / .requests / 0.004 - 1 | fabs < 0.1'
}

run_cases
