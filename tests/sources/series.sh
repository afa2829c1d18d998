#!/usr/bin/env bash
# Hand-written forms of coalmine.dev/series on a real Prometheus. init.sh has those that `init` writes for real servers.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
{ command -v promtool && command -v prometheus; } >/dev/null || skip 'no prometheus'
unset http_proxy HTTP_PROXY
now=$(($(date +%s) - 60))
address=127.0.0.1:$("$root/tests/cluster/free_port")

grows() { # SERIES STEP [FIRST-VALUE SCRAPES]: every 30 seconds, until 15 seconds before now
    local n scrapes=${4:-20}
    for ((n = 0; n < scrapes; n++)); do echo "$1 $((${3:-0} + n * $2)) $((now + 15 - 30 * (scrapes - n)))"; done
}
own() { grows "http_total{namespace=\"shop\",pod=\"web-5d4f8b7c9-x2k4p\",path=\"$1\",code=\"$2\",outcome=\"odd\"}" "$3"; }
gateway() { grows "envoy_cluster_upstream_rq{instance=\"$1\",envoy_cluster_name=\"shop_web-canary_80\",envoy_response_code=\"$2\"}" "${@:3}"; }
{
    own /axb 200 70 && own /axb 404 20 && own /axb 500 10
    own /a.b 200 100 && own '/{{name}}/[id]#(' 200 100 && own 'GET /up' 200 100
    for pair in OK:60 NotFound:10 Internal:10 :20; do
        grows "rpc_total{namespace=\"shop\",pod=\"web-5d4f8b7c9-x2k4p\"$([[ $pair = :* ]] || echo ",code=\"${pair%:*}\"")}" "${pair#*:}"
    done
    # Prometheus has only two scrapes of one gateway. The other has long been scraped, and has just seen its first errors.
    gateway lost 200 90 1000000 2 && gateway lost 500 10 100 2 && grows 'up{instance="lost"}' 0 1 2
    gateway kept 200 40 1000000 && gateway kept 500 0 20 1 && grows 'up{instance="kept"}' 0 1
    echo '# EOF'
} >"$work/history"
promtool tsdb create-blocks-from openmetrics "$work/history" "$work/data" >/dev/null || fail 'promtool has failed'
prometheus --config.file=/dev/null --storage.tsdb.path="$work/data" --web.listen-address="$address" 2>"$work/server.log" &
server=$!
trap 'kill "$server"; wait; rm -rf "$work"' EXIT
curl -fs --retry 60 --retry-delay 1 --retry-all-errors "$address/-/ready" >/dev/null || fail "$(cat "$work/server.log")"

value() { # METRIC WORDS [SED-SCRIPT]
    local text
    text=$(sed "${3-}"';/duration/d; /weight-by/d; s/provider: kubernetes/provider: contour/' "$root/tests/golden/series/canary.yaml")
    echo "${text/http_seconds_count status=code/"$2"}" >canary.yaml
    "$coalmine" metric --canary canary.yaml --metrics-server "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" -o json "request-$1" |
        jq -r '.value // .text'
}

test_values_stay_text() {
    local words='http_total status=code ignore.path=/a.b,/{{name}}/[id]#(,GET*/up'
    equals "$(value success-rate "$words") $(value 4xx-rate "$words")" '90 20'
    equals "$(value success-rate 'http_total status=code only.path=/a.b')" 100
}

test_a_wrong_label_for_the_status_never_passes() {
    [[ $(value success-rate http_total) == *'no values'* ]]
    equals "$(value success-rate 'http_total status=outcome')" 0
}

test_a_request_without_a_status_fails_only_with_the_word() {
    equals "$(value success-rate 'rpc_total status=code codes=grpc' /4xx/d)" 87.5
    equals "$(value success-rate 'rpc_total status=code codes=grpc missing-status=failed' /4xx/d)" 70
    equals "$(value success-rate 'rpc_total status=code good=OK missing-status=failed' /4xx/d)" 60
}

test_with_that_word_a_wrong_label_never_passes_either() {
    for words in http_total 'rpc_total codes=grpc' 'rpc_total good=OK'; do
        equals "$(value success-rate "$words missing-status=failed" /4xx/d)" 0
    done
    [[ $(value 4xx-rate 'http_total missing-status=failed') == *'no values'* ]]
}

test_without_a_past_a_gateway_counts_from_its_first_sample() {
    equals "$(value success-rate 'contour only.instance=lost')" 90
}

test_with_a_past_a_new_series_counts_from_zero() {
    equals "$(value success-rate 'contour only.instance=kept')" 80
}

run_cases
