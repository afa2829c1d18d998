#!/usr/bin/env bash
# What people stored opens, whole: files of format 1, written by 0.1.0 (commit e71c967). A new format adds a file of its own here.
#   run-1.db     coalmine simulate scenarios/demo/good.yaml scenarios/demo/bad.yaml --db
#   sweep-1.db   coalmine sweep docs/whatif/istio.yaml --rps 1,20 --error-rate 0.001,0.05 --runs 200 --db
#   flight-1.db  coalmine operator --record: a release promoted, one rolled back, one paused, resumed and aborted
# And two flight records of 0.4.1 (commit 1de2768c), whose states name the rows of its engine:
#   flight-unjudged.db     the life tests/swarm/routes/refused-route.yaml
#   flight-broken-spec.db  the life tests/swarm/edits/restarted-with-a-broken-spec.yaml
# Of 0.4.1 and of 0.5.1, from the cluster of tests/support/opworld.h:
#   flight-VERSION.db      a group of two is promoted; then one is paused and aborted, and takes the other back; then both fail
# tests/unit/test_release_record.c reads what 0.4.1 and 0.5.1 stored in a Canary at 30 %, after two bad values for `consecutive k=3`:
#   judged-VERSION.json, and paused-VERSION.json after a pause
# Of 0.7.2, which failed five checks that would wait today:
#   flight-0.7.2.db        its life tests/swarm/metrics/no-values-with-little-traffic.yaml
# Of 0.10.1:
#   flight-0.10.1.db       a release and its revert; then the same with quick-revert
#   NAME-0.10.1.json       its Canary at the points where tests/unit/test_history_upgrade.c takes over
# Of 0.11.1:
#   history-0.11.1.db      coalmine audit tests/golden/stored/history-0.11.1.yaml --prometheus URL --since 1h
# Of 0.14.0, whose selectors also matched neighbours; each service has 10 requests a second:
#   history-0.14.0.db      coalmine audit tests/golden/stored/history-0.14.0.yaml --prometheus URL --since 1h; and --name nginx --incident
#   routes-0.14.0.jsonl    what its operator left in `coalmine cluster`, for tests/unit/test_route_upgrade.c
# Of 0.15.1, before the queries of Linkerd, Skipper and Traefik changed; each service has 10 requests a second:
#   history-0.15.1.db      coalmine audit tests/golden/stored/history-0.15.1.yaml --prometheus URL --since 1h
# Of 0.15.1, from the cluster of tests/support/opworld.h:
#   analysing-0.15.1.json  its Canary at 20 %, for tests/unit/test_history_upgrade.c
#   flight-0.15.1.db       a second deploy restarts that release past a closed confirm-rollout gate, and is promoted
# Of 0.16.1, before Kuma's queries changed; each service has 10 requests a second:
#   history-0.16.1.db      coalmine audit tests/golden/stored/history-0.16.1.yaml --prometheus URL --since 1h
# Of 0.16.1, from the cluster of tests/support/opworld.h. At 20 %, its Canary is the same as analysing-0.15.1.json.
#   flight-0.16.1.db       a second deploy waits at a closed confirm-rollout gate, and is promoted; then a third is rolled back
#   waiting-0.16.1.json    its Canary at that gate, for tests/unit/test_history_upgrade.c
#   ports-0.16.1.jsonl     all objects of a release at 20 %, with a note of the team's port, for tests/unit/test_release_upgrade.c
# Of 0.16.1, for tests/golden/report_sources.sh:
#   run-and-sweep-0.16.1.db  coalmine simulate scenarios/demo/bad.yaml --db, and
#                            coalmine sweep docs/whatif/istio.yaml --set analysis.threshold=2,5 --rps 1,20 --runs 200 --db
# Of 0.17.0, with the tables of a comparison:
#   run-and-sweep-0.17.0.db  coalmine sweep docs/whatif/istio.yaml --set analysis.threshold=2,5 --rps 1,20 --runs 200 --db, and
#                            coalmine simulate scenarios/demo/good.yaml scenarios/demo/bad.yaml --set analysis.threshold=2,20 --db
# Of 0.17.3, whose views counted an observe-only metric. Both are blue/green without a router, and that metric is out of bounds:
#   run-and-sweep-0.17.3.db  coalmine simulate observed.yaml --db, of a copy of run-and-sweep-0.17.3.yaml, and the same sweep
#   flight-0.17.3.db         coalmine operator --record, on coalmine cluster: a release is promoted, and one with 5 % errors is rolled back
# Of 0.17.3, without the table audit_sections:
#   audit-0.17.3.db  coalmine audit tests/golden/stored/audit-1.yaml --generate --since 1d --runs 100 --db
# Of 0.18.1, whose histories lack the first errors of new series; the service is `routes` of tests/sources/audit_first_errors.sh:
#   history-0.18.1.db  coalmine audit tests/golden/stored/history-0.18.1.yaml --prometheus URL --since 1h; and --incident
# Of 0.18.1, whose slow promotions sent a false "has waited" alert:
#   flight-0.18.1.db         coalmine operator --record, on coalmine cluster: 45 pods start one at a time, with a deadline of 15 s
#   run-and-sweep-0.18.1.db  coalmine simulate scenarios/demo/good.yaml scenarios/demo/bad.yaml --db, and the sweep of 0.17.0
#   audit-0.18.1.db          the audit of 0.17.3
# Of 0.19.0, without a list of deploys or the mark that its series name pods; the service is `web` of tests/sources/audit_deploy_list.sh:
#   history-0.19.0.db  coalmine audit tests/golden/stored/history-0.19.0.yaml --prometheus URL --since 26h; and --incident for a deploy and an outage
# Of 0.19.0:
#   run-and-sweep-0.19.0.db  the commands of 0.18.1, and the comparison of 0.17.0
#   audit-0.19.0.db          the audit of 0.17.3
#   incident-and-series-0.19.0.tar.gz  that deploy with --save, and `coalmine init --save-series` for two healthy days of `web`
#   routed-, pods- and in-place-0.19.0.jsonl  what its operator left in `coalmine cluster` at 20 %, for tests/unit/test_release_upgrade.c
#   quotes-0.19.0.db         a flight record, for tests/unit/test_ui_hide.c
# Of 0.20.0:
#   run-0.20.0.db            coalmine simulate scenarios/demo/good.yaml scenarios/demo/bad.yaml --db
#   gather-, policies-, deleted- and denied-0.20.0.jsonl  what its operator left in `coalmine cluster`, for tests/unit/test_release_upgrade.c
# Of 0.20.0, which fetched only the newest 30 deploys; the service is like `failing` of tests/sources/audit_busy_month.sh:
#   month-0.20.0.db  coalmine audit tests/golden/stored/month-0.20.0.yaml --prometheus URL --runs 1000 --db, and a sweep of four settings
# And an audit with the tables of 0.5.1:
#   audit-1.db   coalmine audit tests/golden/stored/audit-1.yaml --prometheus URL --since 2d --runs 100 --db
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=${BUILD:-build}/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0
fail() { echo "FAILED: $*"; failures=$((failures + 1)); }
for name in audit-1 audit-0.17.3 history-0.11.1 history-0.14.0 history-0.15.1 history-0.16.1 run-1 sweep-1 run-and-sweep-0.17.0 run-and-sweep-0.17.3 \
    flight-1 flight-unjudged flight-broken-spec flight-0.4.1 flight-0.5.1 flight-0.7.2 flight-0.10.1 flight-0.15.1 flight-0.16.1 flight-0.17.3 \
    audit-0.18.1 history-0.18.1 history-0.19.0 run-and-sweep-0.18.1 flight-0.18.1 run-and-sweep-0.19.0 audit-0.19.0 quotes-0.19.0 \
    run-0.20.0; do
    gzip -dc "tests/golden/stored/$name.db.gz" >"$work/$name.db" || exit 1
done

"$coalmine" report "$work/run-1.db" --run bad --html -o "$work/run.html" 2>"$work/err" || fail "a run: $(cat "$work/err")"
grep -q 'rolled back' "$work/run.html" || fail "the page does not say how the bad release ended"
[ "$(sqlite3 "$work/run-1.db" 'SELECT run_name, result FROM summary ORDER BY 1')" = $'bad|failed\ngood|succeeded' ] ||
    fail "summary: $(sqlite3 "$work/run-1.db" 'SELECT * FROM summary')"
# a slow view that an earlier release left in the file is neither used nor, when runs are added, kept
sqlite3 "$work/run-1.db" "DROP VIEW summary; CREATE VIEW summary AS SELECT 'left over' AS result"
"$coalmine" report "$work/run-1.db" --run bad --html -o "$work/again.html" 2>"$work/err" && cmp "$work/run.html" "$work/again.html" ||
    fail "the page comes from the file's own view: $(cat "$work/err")"
"$coalmine" sweep docs/whatif/istio.yaml --rps 5 --runs 10 --db "$work/run-1.db" >/dev/null 2>"$work/err" || fail "add to a run: $(cat "$work/err")"
[ "$(sqlite3 "$work/run-1.db" "SELECT count(*) FROM summary WHERE result = 'succeeded'")" = 1 ] || fail 'an old view is kept'
"$coalmine" report "$work/sweep-1.db" --html -o "$work/sweep.html" 2>"$work/err" || fail "a sweep: $(cat "$work/err")"

both=$work/run-and-sweep-0.17.0.db
"$coalmine" report "$both" -o "$work/page.html" 2>"$work/err" && grep -q '<h1>1 setting meets every expectation: as written' "$work/page.html" ||
    fail "a comparison of 0.17.0: $(cat "$work/err")"
"$coalmine" report "$both" --sweep 1 -o "$work/page.html" 2>"$work/err" && grep -q '<h1>Most accurate of 2 settings: threshold 2' "$work/page.html" ||
    fail "a sweep of 0.17.0: $(cat "$work/err")"
"$coalmine" sweep docs/whatif/istio.yaml --rps 5 --runs 10 --db "$both" >/dev/null 2>"$work/err" || fail "add to a file of 0.17.0: $(cat "$work/err")"
[ "$(sqlite3 "$both" 'SELECT count(*), (SELECT count(*) FROM sweeps) FROM compared_runs')" = '6|2' ] || fail 'a file of 0.17.0 has lost rows'

both=$work/run-and-sweep-0.17.3.db
"$coalmine" report "$both" --run observed -o "$work/page.html" 2>"$work/err" && grep -q '2 of 4 checks failed, the first at 4m' "$work/page.html" ||
    fail "a run of 0.17.3: $(cat "$work/err")"
grep -q 'request-duration.* rose to' "$work/page.html" && fail 'an observed metric of 0.17.3 is a cause'
"$coalmine" report "$both" --sweep 1 -o "$work/page.html" 2>"$work/err" && grep -q '<h1>Most accurate of 2 settings: threshold 2' "$work/page.html" ||
    fail "a sweep of 0.17.3: $(cat "$work/err")"
counts() { sqlite3 "$both" 'SELECT checks, failed_checks, (SELECT max(weight) FROM checks), (SELECT count(*) FROM sweeps) FROM summary'; }
[ "$(counts)" = '8|4|100|1' ] || fail "reading has changed a file of 0.17.3: $(counts)"
"$coalmine" sweep docs/whatif/istio.yaml --rps 5 --runs 10 --db "$both" >/dev/null 2>"$work/err" && [ "$(counts)" = '8|2|100|2' ] ||
    fail "add a sweep to a file of 0.17.3: $(counts) $(cat "$work/err")"
"$coalmine" simulate tests/golden/stored/run-and-sweep-0.17.3.yaml --db "$both" >/dev/null 2>"$work/err" && [ "$(counts)" = '8|2|0|2' ] ||
    fail "a new run in a file of 0.17.3: $(counts) $(cat "$work/err")"

both=$work/run-and-sweep-0.18.1.db
"$coalmine" report "$both" --run bad -o "$work/page.html" 2>"$work/err" && grep -q '5 of 7 checks failed, the first at 4m' "$work/page.html" ||
    fail "a run of 0.18.1: $(cat "$work/err")"
"$coalmine" report "$both" --sweep 1 -o "$work/page.html" 2>"$work/err" && grep -q '<h1>Most accurate of 2 settings: threshold 2' "$work/page.html" ||
    fail "a sweep of 0.18.1: $(cat "$work/err")"
"$coalmine" sweep docs/whatif/istio.yaml --rps 5 --runs 10 --db "$both" >/dev/null 2>"$work/err" &&
    [ "$(sqlite3 "$both" 'SELECT run_name, result, (SELECT count(*) FROM sweeps) FROM summary ORDER BY 1')" = $'bad|failed|2\ngood|succeeded|2' ] ||
    fail "add a sweep to a file of 0.18.1: $(cat "$work/err")"

both=$work/run-and-sweep-0.19.0.db
page_has() { "$coalmine" report "${@:2}" -o "$work/page.html" 2>"$work/err" && grep -q "$1" "$work/page.html"; } # TEXT FILE [OPTION...]
page_has '5 of 7 checks failed, the first at 4m' "$both" --run bad || fail "a run of 0.19.0: $(cat "$work/err")"
page_has '<h1>Most accurate of 2 settings: threshold 2' "$both" --sweep 1 || fail "a sweep of 0.19.0: $(cat "$work/err")"
page_has '<h1>1 setting meets every expectation: as written' "$both" || fail "a comparison of 0.19.0: $(cat "$work/err")"
"$coalmine" sweep docs/whatif/istio.yaml --rps 5 --runs 10 --db "$both" >/dev/null 2>"$work/err" &&
    [ "$(sqlite3 "$both" 'SELECT count(*), (SELECT count(*) FROM compared_runs), (SELECT count(*) FROM sweeps) FROM summary')" = '6|6|2' ] ||
    fail "add a sweep to a file of 0.19.0: $(cat "$work/err")"

both=$work/run-0.20.0.db
page_has '<h1 class="good">v2 was promoted after' "$both" --run good || fail "a run of 0.20.0: $(cat "$work/err")"
"$coalmine" simulate docs/whatif/shop/mailer.yaml --db "$both" >/dev/null 2>"$work/err" &&
    [ "$(sqlite3 "$both" 'SELECT canary_name, not_known IS NOT NULL FROM summary')" = 'mailer|1' ] ||
    fail "replace the runs in a file of 0.20.0: $(cat "$work/err")"

"$coalmine" report "$work/audit-1.db" --html -o "$work/audit.html" 2>"$work/err" || fail "an audit: $(cat "$work/err")"
grep -q '<figure>' "$work/audit.html" || fail "the page of an old audit has no picture"
for how in --history --db; do # the first only reads the file, and the second adds the new tables
    "$coalmine" audit tests/golden/stored/audit-1.yaml $how "$work/audit-1.db" --runs 100 --profile flagger-1.44 >"$work/audit" 2>&1
    grep -q 'prod/reports .*its usual latency' "$work/audit" || fail "an old history, $how: $(cat "$work/audit")"
done

audit=$work/audit-0.17.3.db
"$coalmine" report "$audit" --html -o "$work/audit.html" 2>"$work/err" && grep -q '<li>A version that fails every request is rolled back' "$work/audit.html" ||
    fail "an audit of 0.17.3 has lost its figures: $(cat "$work/err")"
for turn in first second; do
    "$coalmine" audit tests/golden/stored/audit-1.yaml --runs 100 --db "$audit" >"$work/audit" 2>&1 && grep -q 'against 24 hours' "$work/audit" ||
        fail "the $turn new audit in a file of 0.17.3: $(cat "$work/audit")"
done
"$coalmine" report "$audit" --html -o "$work/audit.html" 2>"$work/err" && [ "$(grep -c 'p90 duration of a healthy release' "$work/audit.html")" = 1 ] ||
    fail "a new audit in a file of 0.17.3 has no table of figures: $(cat "$work/err")"

audit=$work/audit-0.18.1.db
"$coalmine" report "$audit" --html -o "$work/audit.html" 2>"$work/err" && grep -q '<h1>prod/reports misses the objective' "$work/audit.html" &&
    grep -q 'p90 duration of a healthy release' "$work/audit.html" || fail "an audit of 0.18.1: $(cat "$work/err")"
"$coalmine" audit tests/golden/stored/audit-1.yaml --runs 100 --db "$audit" >"$work/audit" 2>&1 && grep -q 'against 24 hours' "$work/audit" ||
    fail "a new audit in a file of 0.18.1: $(cat "$work/audit")"

page_has '<h1>prod/reports misses the objective' "$work/audit-0.19.0.db" && grep -qF '88.0%' "$work/page.html" || fail "an audit of 0.19.0: $(cat "$work/err")"
"$coalmine" audit tests/golden/stored/audit-1.yaml --runs 100 --db "$work/audit-0.19.0.db" >"$work/audit" 2>&1
grep -q 'against 24 hours' "$work/audit" || fail "a new audit in a file of 0.19.0: $(cat "$work/audit")"

mkdir "$work/saved-0.19.0" && tar -C "$work/saved-0.19.0" -xzf tests/golden/stored/incident-and-series-0.19.0.tar.gz
"$coalmine" test "$work/saved-0.19.0" >"$work/test" 2>&1 && grep -q 'incident.yaml: rolled back because request-success-rate was 92.16%' "$work/test" &&
    grep -q 'incident-healthy.yaml: promoted' "$work/test" || fail "a saved incident of 0.19.0: $(cat "$work/test")"
grep -q 'healthy service: 9.95 req/s (.*); latency p50 50ms and p99 99ms (.*); 0.0993% errors' "$work/test" ||
    fail "a MetricSeries of 0.19.0: $(cat "$work/test")"

# A history has had no mean beside its buckets. The real one is 206 ms, but this bound must not be judged by a guess.
echo '      - {name: request-mean-duration, thresholdRange: {max: 20}}' | cat tests/golden/stored/history-0.11.1.yaml - >"$work/mean.yaml"
"$coalmine" audit "$work/mean.yaml" --history "$work/history-0.11.1.db" --runs 100 -o json >"$work/audit" 2>"$work/err"
jq -e '.canaries[0] | .falseRollbacks.p == 0 and any(.notModelled[]; .what == "metric request-mean-duration" and (.why | contains("--refresh")))' \
    "$work/audit" >/dev/null || fail "a history without means: $(cat "$work/audit" "$work/err")"
"$coalmine" audit "$work/mean.yaml" --history "$work/history-0.11.1.db" --runs 100 | grep -q -- --refresh || fail 'the table does not name --refresh'

# A history is stored under its selectors, whose text has changed since.
older=(audit tests/golden/stored/history-0.14.0.yaml --history "$work/history-0.14.0.db" --runs 100)
"$coalmine" "${older[@]}" -o json >"$work/audit" 2>"$work/err" || fail "histories of 0.14.0: $(cat "$work/err")"
[ "$(jq '[.canaries[] | select(.history.requests == 36000 and any(.notModelled[]; .why | contains("older version")))] | length' "$work/audit")" = 14 ] ||
    fail "histories of 0.14.0: $(jq -c '.canaries[] | [.name, .history.requests, .notModelled]' "$work/audit")"
"$coalmine" "${older[@]}" --name nginx --incident 2027-01-01T23:07:00Z >"$work/audit" 2>&1
grep -q 'shop/nginx would have promoted this release' "$work/audit" || fail "an incident of 0.14.0: $(cat "$work/audit")"
"$coalmine" audit tests/golden/stored/history-0.15.1.yaml --history "$work/history-0.15.1.db" --runs 100 -o json >"$work/audit" 2>"$work/err"
[ "$(jq '[.canaries[] | select(.history.requests == 36000)] | length' "$work/audit")" = 5 ] ||
    fail "histories of 0.15.1: $(cat "$work/err" "$work/audit")"
"$coalmine" audit tests/golden/stored/history-0.16.1.yaml --history "$work/history-0.16.1.db" --runs 100 -o json >"$work/audit" 2>"$work/err"
[ "$(jq '[.canaries[] | select(.history.requests == 36000)] | length' "$work/audit")" = 3 ] ||
    fail "histories of 0.16.1: $(cat "$work/err" "$work/audit")"
[ "$(jq -r '.canaries[] | select(any(.notModelled[]?; .why // "" | contains("older version"))) | .canary' "$work/audit")" = shop/kuma ] ||
    fail "only Kuma's history of 0.16.1 has counted other requests: $(cat "$work/audit")"
# 0.18.1 rolled back 83.9% of the replays. The history has lost first errors, and a real canary would lose more.
older=(audit tests/golden/stored/history-0.18.1.yaml --history "$work/history-0.18.1.db" --runs 1000 -o json)
"$coalmine" "${older[@]}" --incident 2027-01-04T18:34:00Z..15m >"$work/audit" 2>"$work/err"
jq -e '.canaries[0] | .stopped == null and (.whyNot | contains("--refresh")) and (.rollback.high - 0.839 | fabs) < 0.04 and .incident.during.failed > 0' "$work/audit" >/dev/null ||
    fail "an incident of 0.18.1: $(cat "$work/err" "$work/audit")"
"$coalmine" "${older[@]}" >"$work/audit" 2>"$work/err"
jq -e '.canaries[0].history.secondsWithData == 3600' "$work/audit" >/dev/null || fail "a history of 0.18.1: $(cat "$work/err" "$work/audit")"
# These are the figures that 0.19.0 printed.
older=(audit tests/golden/stored/history-0.19.0.yaml --history "$work/history-0.19.0.db" --runs 200 -o json)
"$coalmine" "${older[@]}" >"$work/audit" 2>"$work/err" &&
    jq -e '.canaries[0] | .history.requests == 984989 and .history.failed == 26667 and (.falseRollbacks.p - 0.105 | fabs) < 0.03 and .fine == false and
        .deploys.list == null and (.deploys.summary | contains("--refresh"))' "$work/audit" >/dev/null || fail "a history of 0.19.0: $(cat "$work/err" "$work/audit")"
"$coalmine" "${older[@]}" --incident 2027-01-03T23:43:00Z >"$work/audit" 2>"$work/err" &&
    jq -e '.canaries[0] | (.answer | startswith("Yes: ")) and .incident.replicaSet == "web-cdffd4447" and .incident.during.failed == 1450' "$work/audit" >/dev/null ||
    fail "a deploy of 0.19.0: $(cat "$work/err" "$work/audit")"
"$coalmine" "${older[@]}" --incident 2027-01-04T14:35:00Z >"$work/audit" 2>"$work/err" &&
    jq -e '.canaries[0] | (.answer | startswith("Yes, if a release")) and .incident.during.failed == 6655' "$work/audit" >/dev/null ||
    fail "an outage of 0.19.0: $(cat "$work/err" "$work/audit")"

# The same ticks are decided as they were; but an abort, which waited for its turn in the analysis, now comes first.
"$coalmine" replay "$work/flight-1.db" --output json >"$work/replay" 2>"$work/err"
[ "$(jq -c 'select(has("ticks"))' "$work/replay")" = '{"ticks":21,"different":1,"cut_short":0}' ] ||
    fail "a flight record: $(tail -n 3 "$work/replay" "$work/err")"
[ "$(jq 'select(.same == false) | .notes | any(.event == "ABORTED")' "$work/replay")" = true ] || fail "another tick than the abort is decided anew"
# What is newer than the file: releases are explained all the same, and that it has no seals is said, not failed.
"$coalmine" why "$work/flight-1.db" default/web --at 2026-12-18T19:04:00Z >"$work/why" 2>"$work/err" || fail "why: $(cat "$work/err")"
grep -q 'webhook gate said no: Forbidden, in 2 checks' "$work/why" || fail "why: $(head -n 2 "$work/why")"
"$coalmine" replay "$work/flight-1.db" --verify >"$work/verify" 2>&1 || fail "a file without seals is refused"
grep -q '21 ticks have no seals' "$work/verify" || fail "seals: $(cat "$work/verify")"
cp "$work/flight-0.10.1.db" "$work/cut.db"
sqlite3 "$work/cut.db" "UPDATE chains SET last = last + 2 WHERE chain = 'processes'"
"$coalmine" replay "$work/cut.db" --verify >"$work/verify" 2>&1
grep -q 'processes 2 to 3 are missing' "$work/verify" || fail "missing processes: $(cat "$work/verify")"
# The manual's steps for a damaged record, as printed. The zeroed page held ticks 6 and 7.
mkdir "$work/damaged" && cp "$work/flight-0.10.1.db" "$work/damaged/flight.db"
dd if=/dev/zero of="$work/damaged/flight.db" bs=4096 seek=13 count=1 conv=notrunc status=none
"$coalmine" why "$work/damaged/flight.db" 2>&1 | grep -q 'disk image is malformed' || fail 'the record is not damaged'
steps=$(sed -n '/^### Save a damaged record/,/^```$/p' docs/reference/flight.md | sed '1,/^```sh$/d; $d')
(PATH=$(realpath "${coalmine%/*}"):$PATH && cd "$work/damaged" && sh -c "$steps") >"$work/saved" 2>&1
grep -q 'tick 6 is missing' "$work/saved" || fail "the lost ticks are not named: $(cat "$work/saved")"
[ "$("$coalmine" why "$work/damaged/saved.db" | grep -c 'was promoted')" = 4 ] || fail 'the saved record lacks a release'
for name in flight-broken-spec flight-0.4.1 flight-0.5.1 flight-0.10.1 flight-0.15.1 flight-0.16.1 flight-0.17.3; do
    "$coalmine" replay "$work/$name.db" >"$work/$name" 2>&1 || fail "$name: $(tail -n 3 "$work/$name")"
done
"$coalmine" why "$work/flight-unjudged.db" 2>&1 | grep -q 'no check was completed for too long: its objects could not be written' ||
    fail "the reason of an old rollback is lost"
"$coalmine" why "$work/flight-0.7.2.db" test/podinfo >"$work/why" 2>&1
grep -q 'rolled back at 10% of the traffic: request-success-rate had no value' "$work/why" || fail "an old rollback has a new reason: $(head -n 2 "$work/why")"
grep -q '25 ticks replayed, all decisions identical' "$work/flight-0.16.1" || fail "the ticks of 0.16.1: $(tail -n 3 "$work/flight-0.16.1")"
"$coalmine" replay "$work/flight-0.16.1.db" --verify 2>&1 | grep -q '25 ticks are as they were written' || fail 'the seals of 0.16.1 do not match'
"$coalmine" why "$work/flight-0.16.1.db" >"$work/why" 2>&1
for end in 'was replaced by a newer revision .*podinfo:2]' 'was promoted.*podinfo:3]' 'was rolled back at 20% .*request-success-rate was 50%.*podinfo:4]'; do
    grep -q "$end" "$work/why" || fail "a release of 0.16.1 lacks '$end': $(cat "$work/why")"
done
grep -q '17 ticks replayed, all decisions identical' "$work/flight-0.17.3" || fail "the ticks of 0.17.3: $(tail -n 3 "$work/flight-0.17.3")"
"$coalmine" replay "$work/flight-0.17.3.db" --verify 2>&1 | grep -q '17 ticks are as they were written' || fail 'the seals of 0.17.3 do not match'
"$coalmine" why "$work/flight-0.17.3.db" >"$work/why" 2>&1
for end in 'was promoted.*request-duration is only observed.*web:2]' 'was rolled back.*request-success-rate was 95%.*web:3]'; do
    grep -q "$end" "$work/why" || fail "a release of 0.17.3 lacks '$end': $(cat "$work/why")"
done
"$coalmine" report "$work/flight-0.17.3.db" -o "$work/page.html" 2>"$work/err" && grep -q '2 of 2 checks failed.* with 0% of the traffic' "$work/page.html" ||
    fail "the report of a release of 0.17.3: $(cat "$work/err")"
# The recorded answers lack the progress of the pods, so the replay repeats the false alert.
"$coalmine" replay "$work/flight-0.18.1.db" >"$work/replay" 2>&1 && grep -q 'all decisions identical' "$work/replay" &&
    grep -q 'has waited 20s for the pods of the primary' "$work/replay" || fail "the ticks of 0.18.1: $(tail -n 3 "$work/replay")"
"$coalmine" replay "$work/flight-0.18.1.db" --verify 2>&1 | grep -q 'ticks are as they were written' || fail 'the seals of 0.18.1 do not match'
"$coalmine" why "$work/flight-0.18.1.db" 2>&1 | grep -q 'was promoted.*web:2]' || fail 'the release of 0.18.1 is not explained'
"$coalmine" replay "$work/quotes-0.19.0.db" >"$work/replay" 2>&1 && grep -q 'all decisions identical' "$work/replay" ||
    fail "the ticks of 0.19.0: $(tail -n 3 "$work/replay")"
"$coalmine" replay "$work/quotes-0.19.0.db" --verify 2>&1 | grep -q 'ticks are as they were written' || fail 'the seals of 0.19.0 do not match'
[ $failures -eq 0 ]
