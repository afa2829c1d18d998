#!/usr/bin/env bash
# `test` evaluates a query with `and` or `unless`, if that guard is the same at every request rate.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_app.sh
. "$root/tests/support/web_app.sh"

guarded() { # GUARD, in which TOTAL stands for the canary's request rate
    local requests='istio_requests_total{reporter="destination", destination_workload_namespace="{{ namespace }}", destination_workload="{{ target }}"'
    local total="sum(rate($requests}[1m]))"
    metrics='{name: errors, templateRef: {name: own}, thresholdRange: {max: 1}, interval: 1m}' canary
    template "(100 * (sum(rate($requests, response_code=~\"5..\"}[1m])) or vector(0)) / $total) ${1//TOTAL/$total}"
}

test_a_guard_that_asks_for_any_traffic_is_evaluated() {
    local guard
    for guard in 'and on() (TOTAL > 0)' 'and TOTAL != 0' 'and (0 < TOTAL)' 'and TOTAL' 'unless (TOTAL == 0)' \
        'and (TOTAL > 0) unless on() (TOTAL <= 0)' 'and ((TOTAL > 0) and (TOTAL >= 0))'; do
        guarded "$guard"
        exits 0 "$coalmine" test --require-expect .
        says 'promotes a healthy release; stops 50% errors and 5% errors'
    done
}
test_a_guard_that_asks_for_a_rate_is_not() {
    local guard
    for guard in 'and on() (TOTAL > 20)' 'and (TOTAL - 20 > 0)' 'unless (20 > TOTAL)'; do
        guarded "$guard"
        exits 1 "$coalmine" test --require-expect .
        says 'not tested'
    done
}

run_cases
