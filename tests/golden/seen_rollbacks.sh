#!/usr/bin/env bash
# The forecasts of `sweep` lie within what the real operator did against a real Prometheus 2.42.
#
# Each row is 50 to 75 releases, with a scrape every 15s unless it says otherwise. Its interval is
# the 95% interval of the percentage that was rolled back. These are measurements: never edit one to
# fit the model, and fit no constant of the model to them. The operator's built-in metrics used
# rate() then, and no check waited for a value or a scrape. A row whose rules no profile has any more
# is removed.
#
# For the cases marked (*), the record lacks the threshold, the interval or the pods. They are the
# values that reproduce the forecasts which were noted before the releases ran.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/quiet_service.sh
. "$root/tests/support/quiet_service.sh"

mapfile -t as_then < <(without_waits)

# Set `forecast`, and check whether its rounded percentage lies in the interval.
is_within() { # LOW HIGH RPS ERRORS [OPTION...]
    exits 0 "$coalmine" sweep web.yaml --runs 10000 --rps "$3" --errors "$4" "${as_then[@]}" -o json "${@:5}"
    forecast=$(jq '.cells[0].rollback.p * 100 | round' "$out")
    [ "$forecast" -ge "$1" ] && [ "$forecast" -le "$2" ]
}
seen() { is_within "$@" || fail "the forecast is $forecast%, and $1 to $2% were seen"; }
known_miss() { ! is_within "$@" || fail "the forecast of $forecast% is no longer a miss; list the row as seen"; }

test_istio_with_one_pod() {
    service pods=1
    seen 39 62 2 3%
}
test_istio_with_six_pods() { # (*)
    service pods=6 threshold=4
    seen 37 61 10 2%
}
test_linkerd() {
    service provider=linkerd pods=3 threshold=4
    seen 52 75 3 4%
}
test_a_scrape_every_30s() { # (*)
    service
    seen 76 92 5 3% --scrape-interval 30s
}
test_a_template() {
    service pods=4 query="$own_errors"
    seen 6 21 1 3%
}
test_a_template_on_5xx_alone() { # (*)
    service threshold=4 query="$own_5xx_alone"
    seen 51 73 10 0.4%
}
test_empty_answers_stop_healthy_releases() {
    service pods=4 query="$own_errors"
    seen 39 64 0.4 0.1%
}
test_replica_based_steps() {
    service provider=kubernetes notes='weight-by: pods' pods=8 step=25 top=75 query="$own_errors"
    seen 14 35 3 3%
}
test_the_advice_of_tune() {
    service provider=linkerd pods=3 step=2
    seen 93 100 3 5%
    seen 0 7 3 0.1%
}

# The cause is not known. A separate Monte Carlo agrees with the forecast.
test_known_miss_a_slow_load_test() { # (*)
    service threshold=4 load=2
    known_miss 51 73 0.5 1.5%
}
# The files do not tell that errors come from three routes. The printed range covers what was seen.
test_known_miss_three_routes() { # (*)
    service threshold=4 query="$own_errors"
    known_miss 48 71 6 3%
    jq -e '.cells[0].firstErrors | .caughtWithThoseSeries < 0.48 and .caught > 0.71' "$out"
}

run_cases
