#!/usr/bin/env bash
# A recorded trace decides a rollout in the same way, however it was saved; one without samples decides none.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=$PWD/${BUILD:-build}/coalmine
sweep=$PWD/docs/whatif/istio.yaml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failures=0

fail() {
    echo "FAILED: $*"
    failures=$((failures + 1))
}
# scenario SOURCE: four healthy minutes, then bad ones; SOURCE says which
scenario() {
    cat >s.yaml <<END
canary:
  provider: istio
  analysis:
    {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10,
     metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
metrics: {request-success-rate: $1}
expect: {phase: Failed, weights: [10, 20, 30, 0], checks: {request-success-rate: {pass: 2, fail: 2}}}
END
}
# plays WHAT: the scenario holds
plays() {
    "$coalmine" test s.yaml >out 2>&1 || { fail "$1"; cat out; }
}
# refused PATTERN: the scenario cannot be read, for this reason
refused() {
    "$coalmine" test s.yaml >out 2>&1
    rc=$?
    [ "$rc" -eq 3 ] && grep -q -- "$1" out || { fail "exit $rc, and not: $1"; cat out; }
}

awk 'BEGIN { print "time,value"; for (i = 0; i < 20; i++) print 1772618400 + 60 * i "," (i < 4 ? 99.5 : 97.25) }' >plain.csv
awk -F, 'NR == 1 { print "Checkout\r\n\r\nvalue;time\r"; next } { sub(/\./, ",", $2); print $2 ";" $1 "000\r" }' plain.csv >german.csv
awk -F, 'NR == 1 { print "Time,checkout"; next } { printf "2026-03-04 10:%02d:00,%s\n", NR - 2, $2 }' plain.csv >grafana.csv
{
    printf '{"status":"success","data":{"resultType":"matrix","result":[{"metric":{},"values":['
    awk -F, 'NR > 1 { printf "%s[%s,\"%s\"]", (NR > 2 ? "," : ""), $1, $2 }' plain.csv
    printf ']}]}}'
} >range.json
awk -F, 'BEGIN { print "# TYPE ok gauge" } NR > 1 { print "ok", $2, $1 } END { print "# EOF" }' plain.csv >open.txt

for file in plain.csv german.csv grafana.csv range.json open.txt; do
    case $file in *.csv) kind=csv ;; *.json) kind=prometheus ;; *) kind=openmetrics ;; esac
    { printf '\357\273\277'; cat "$file"; } >"bom-$file"
    { printf '\377\376'; iconv -f UTF-8 -t UTF-16LE "$file"; } >"wide-$file"
    for form in "$file" "bom-$file" "wide-$file"; do
        scenario "{$kind: $form}"
        plays "$form"
    done
done

: >empty.csv
echo 'time,value' >header.csv
echo '{"status":"success","data":{"resultType":"matrix","result":[]}}' >empty.json
printf '# TYPE ok gauge\n# EOF\n' >empty.txt
scenario '{csv: empty.csv}'; refused 'empty.csv:1:1: no samples'
scenario '{csv: header.csv}'; refused 'header.csv:1:1: no samples'
scenario '{prometheus: empty.json}'; refused 'the answer is empty'
scenario '{openmetrics: empty.txt}'; refused 'no samples'
scenario '{openmetrics: open.txt, name: okay}'; refused 'no sample is one of okay'
scenario '{csv: plain.csv, start: 9h}'; refused 'no sample lies within the run: the first is at 32400s'

# the same rates, saved in two ways, make the same forecast
awk -F, 'NR == 1 { print "TimeStamp,Value"; next } { print $1 "," 20.5 }' plain.csv >rates.csv
awk -F, 'NR == 1 { print "TimeStamp;Value"; next } { print $1 ";20,5" }' plain.csv >rates-german.csv
for rates in rates rates-german; do
    "$coalmine" sweep --runs 200 --rps 1 --trace "$rates.csv" "$sweep" >"$rates.out" 2>&1 || { fail "sweep --trace $rates.csv"; cat "$rates.out"; }
done
sed 's/rates-german/rates/' rates-german.out | diff rates.out - || fail 'a decimal comma changes the forecast'

[ "$failures" -eq 0 ] && echo "all passed"
[ "$failures" -eq 0 ]
