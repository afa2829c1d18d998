#!/usr/bin/env bash
# The guide's query for one broken route, on a real Prometheus: it fails such a version, and passes its four lookalikes.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) - 60))

# Each version gets 400 requests a minute, and two more for /export. The new pods are three minutes old.
# OLD and NEW are how many of those two fail, as expressions of awk in `ago` (minutes); -1 means that the route has no requests.
service() { # NAME OLD NEW
    awk -v name="$1" -v now="$now" '
        function series(is_new, route, code,    ago, bad, n) {
            for (ago = is_new ? 3 : 70; ago >= 0; ago -= 0.5) {
                bad = is_new ? ('"$3"') : ('"$2"')
                n += route == "/items" ? 200 : ago % 1 || bad < 0 ? 0 : code == 500 ? bad : 2 - bad
                if (n) printf "http_requests_total{namespace=\"shop\",pod=\"%s-5d4f8b7c9-x2k4p\",route=\"%s\",status=\"%d\",code=\"%d\"} %d %d\n",
                    name (is_new ? "" : "-primary"), route, code, code, n, now - 60 * ago - 7
            }
        }
        BEGIN { for (i = 0; i < 2; i++) { series(i, "/items", 200); series(i, "/export", 200); series(i, "/export", 500) } }'
}
{
    service broken 0 2
    service first-error 0 'ago > 0 ? -1 : 2'
    service healthy 0 0
    service outage 'ago <= 3 ? 2 : 0' 2
    service flaky 'ago > 5' 2
    service added -1 2
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

block() { # NUMBER, of the blocks in that section
    awk -v want="$1" '/^## / { on = /One broken route/ } on && /^```/ { fences++; next } on && fences == 2 * want - 1' "$root/docs/guides/queries.md"
}
asks() { # EXIT NAME METRIC
    block 1 | sed "s/prometheus.monitoring:9090/$address/" >template.yaml
    block 2 | sed -e "s|^metadata:|apiVersion: flagger.app/v1beta1\nkind: Canary\n&\n  name: $2\n  namespace: shop|" \
        -e 's|^  annotations:|&\n    coalmine.dev/series: http_requests_total|' \
        -e "s|^spec:|&\n  provider: istio\n  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $2}\n  service: {port: 80}|" \
        -e 's|^  analysis:|&\n    interval: 1m\n    threshold: 3\n    stepWeights: [25, 50]|' \
        -e 's|^    metrics:|&\n      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 2m}|' >canary.yaml
    exits "$1" "$coalmine" metric template.yaml "$3" --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" -o json
}

test_a_broken_route_fails_although_the_success_rate_passes() {
    local name
    for name in broken first-error; do
        asks 0 $name request-success-rate
        asks 1 $name broken-routes
        equals "$(jq .value "$out")" 1
    done
    exits 0 "$coalmine" check --fail-on warning canary.yaml template.yaml
}

test_a_route_that_the_new_version_did_not_break_passes() {
    local name
    for name in healthy outage flaky added; do
        asks 0 $name broken-routes
        equals "$(jq .value "$out")" 0
    done
}

run_cases
