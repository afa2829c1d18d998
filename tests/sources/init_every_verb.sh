#!/usr/bin/env bash
# The tutorial's `init --prometheus` on a real Prometheus, for a fast, a slow and a quiet service. Every verb and the page then play the service that
# init has measured, promote a healthy release, and stop a bad one. Without the measurement they assume one latency.
if ! command -v promtool >/dev/null || ! command -v prometheus >/dev/null; then
    echo "no prometheus"
    exit 77
fi
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
root=$PWD coalmine=$(realpath "$coalmine")
fail() { echo "FAILED $name: $*"; failed=1; }

history() { # NAME REQUESTS-A-SECOND BOUND:SHARE...: a histogram over more than an hour
    awk -v labels="namespace=\"shop\",pod=\"$1-5d4f8b7c9-x2k4p\",status=\"200\"" -v rps="$2" -v buckets="${*:3}" -v now="$(date +%s)" '
        function series(name, each,    n) { for (n = 1; n <= 150; n++) printf "http_request_duration_seconds_%s %.9g %d\n", name, n * 30 * rps * each, now - 4200 + n * 30 }
        BEGIN {
            count = split(buckets " +Inf:1", all, " ")
            for (i = 1; i <= count; i++) { split(all[i], one, ":"); series("bucket{" labels ",le=\"" one[1] "\"}", one[2]) }
            split(all[1], one, ":")
            series("sum{" labels "}", one[1])
            series("count{" labels "}", 1)
        }'
}
{
    history fast 40 0.005:0.3 0.01:0.7 0.025:0.96 0.05:0.985 0.1:0.999 0.25:1 0.5:1 1:1
    history slow 20 0.25:0.1 0.5:0.4 1:0.8 2.5:0.98 5:0.999 10:1 30:1
    history quiet 0.2 0.05:0.4 0.1:0.8 0.25:0.98 0.5:0.999 1:1 2.5:1
    echo '# EOF'
} >"$dir/history"
promtool tsdb create-blocks-from openmetrics "$dir/history" "$dir/data" >"$dir/server.log" 2>&1 || { cat "$dir/server.log"; exit 1; }
echo 'global: {}' >"$dir/prometheus.yaml"
prometheus --config.file="$dir/prometheus.yaml" --storage.tsdb.path="$dir/data" --web.listen-address="127.0.0.1:$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"

asks() { # PATTERN VERB OPTION...: it exits 0, and prints the pattern and the healthy service $service
    local said
    said=$("$coalmine" "${@:2}" "${folders[@]}" 2>&1) || fail "${*:2} exits $?: $said"
    grep -q -- "$1" <<<"$said" || fail "${*:2} does not say '$1': $said"
    grep -q -- "healthy service: $service" <<<"${said//$'\n# '/ }" || fail "${*:2} has another service than '$service': $said"
}
ask_the_page() {
    local page url key answer
    "$coalmine" ui --port 0 "${folders[@]}" >url 2>/dev/null &
    page=$!
    until_true test -s url
    url=$(sed 's|/#key=.*||' url) key=$(sed 's|.*#key=||' url)
    answer=$(curl -fs -H "Coalmine-Key: $key" "$url/api/v1/about" | jq '.files[0] | {yaml}' |
        curl -fs -H "Coalmine-Key: $key" -H 'Content-Type: application/json' --data-binary @- "$url/api/v1/play")
    kill "$page"
    wait "$page"
    rm url
    jq -r .healthyService <<<"$answer" | grep -q -- "healthy service: ${service//tests\/web-series.yaml/canary.yaml}" || fail "the page has $(jq .healthyService <<<"$answer")"
    jq -e '.run.canaries[0].phase == "Succeeded" and .chances.falseRollback.p < 0.05' <<<"$answer" >/dev/null ||
        fail "the page says $(jq -c '[.why, .run.canaries, .chances]' <<<"$answer")"
}
ask_all() {
    asks "shop/$name: Succeeded" simulate
    asks "shop/$name: Succeeded" simulate --errors 0.1%
    asks "shop/$name: Failed" simulate --errors 50%
    asks 'promotes a healthy release; stops 50% errors' test --require-expect
    asks '^A healthy release is promoted [0-9>]' mutate --runs 100 --must half-errors
    asks ' promoted  *[0-4][.0-9]*% ' sweep --runs 100
    asks '^spec:\|already' tune --runs 200 --set analysis.threshold=2,3 --catch 50%@90% --max-false-rollbacks 10% --max-duration 4h
    ask_the_page
}

for name in fast slow quiet; do
    mkdir -p "$dir/$name/deploy" && cd "$dir/$name" || exit 1
    sed "s/\bweb\b/$name/g; /^  replicas:/d" "$root/docs/guides/shop/app.yaml" >deploy/app.yaml # the history has one pod
    : >deploy/canary.yaml
    PATH=${coalmine%/*}:$PATH bash -ec "$(sed -n '/^# needs a Prometheus that scrapes/,/^```/p' "$root/docs/guides/first-canary.md" | sed "\$d; s|http://localhost:9090|$address|")" >said 2>&1 ||
        fail "the tutorial's commands: $(cat said)"
    ! grep -rq MetricSeries deploy || fail 'the measurement would be applied'
    folders=(deploy tests)
    service=$(sed -n 's/^  requests: \([0-9.]*\).*/\1/p' tests/web-series.yaml | awk '{ print $1 + 0 }')
    service+=" req/s (tests/web-series.yaml); latency $(sed -n 's/.*p50: \([0-9.]*ms\).*p99: \([0-9.]*ms\).*/p50 \1 and p99 \2/p' tests/web-series.yaml) (tests/web-series.yaml)"
    ask_all
    folders=(deploy)
    service=".* req/s (default); $("$coalmine" simulate deploy 2>&1 | grep -o 'latency p50 .*(assumed')"
    ask_all
done
exit $failed
