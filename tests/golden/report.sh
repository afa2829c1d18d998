#!/usr/bin/env bash
# coalmine report draws whole pictures of the three kinds, or none.
set -u
coalmine=$(readlink -f "${BUILD:-build}/coalmine")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
fail() { echo "$*"; failed=1; }
"$coalmine" simulate scenarios/demo/good.yaml scenarios/demo/bad.yaml --db "$work/run.db" >/dev/null || fail "simulate: exit $?"
cd "$work" || exit 1
for kind in png svg pdf; do # in containers and cron no locale is set
    env -u LANG LC_ALL=C "$coalmine" report run.db --run bad -o "bad.$kind" >out 2>&1 || { fail "$kind: exit $?"; cat out; }
    [ -s out ] && { fail "$kind: gnuplot said:"; cat out; }
done
[ "$(head -c 8 bad.png | od -An -tx1 | tr -d ' \n')" = 89504e470d0a1a0a ] || fail "bad.png is no PNG"
grep -q 'rolled back after 8m' bad.svg || fail "bad.svg does not say how it ended"
grep -q 'request-success-rate' bad.svg || fail "bad.svg does not name the metric"
[ "$(head -c 5 bad.pdf)" = %PDF- ] || fail "bad.pdf is no PDF"
"$coalmine" report run.db -o first.svg 2>err || fail "first run: exit $?"
grep -q 'this is good: test/podinfo' err || fail "which one it drew: $(cat err)"
"$coalmine" report run.db --run 2 -o x.svg --keep kept || fail "--keep: exit $?"
[ -s kept/picture.gp ] && [ -s kept/traffic.dat ] || fail "--keep left nothing"
# the bad release fails its first metric from 4:00 to 8:00, and the second one is not checked then
"$coalmine" report run.db --run bad -o x.svg --keep kept || fail "--keep: exit $?"
tail -n +3 kept/gaps2.dat | grep -qx '210 510 "not checked"' || fail "the picture does not say what was not checked: $(cat kept/gaps2.dat)"
# runs without a rollout, without a check, without a value: gnuplot has nothing to draw in some panel
cat >idle.yaml <<'Y'
canary: {provider: istio, analysis: {interval: 1m, threshold: 1, stepWeight: 50, maxWeight: 50}}
Y
cat >silent.yaml <<'Y'
canary:
  provider: istio
  analysis:
    {interval: 1m, threshold: 1, stepWeight: 50, maxWeight: 50,
     metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}
timeline: [{at: 0s, deploy: v2}]
metrics: {request-success-rate: none}
Y
for name in idle silent; do
    "$coalmine" simulate $name.yaml --db $name.db >/dev/null || fail "$name: exit $?"
    "$coalmine" report $name.db -o $name.png >out 2>&1 || { fail "report of $name: exit $?"; cat out; }
    [ -s out ] && { fail "report of $name:"; cat out; }
done
expect() { # EXIT TEXT WORDS...
    want=$1 text=$2
    shift 2
    got=$("$coalmine" report "$@" 2>&1)
    rc=$?
    [ $rc -eq "$want" ] && [[ $got == *"$text"* ]] || fail "report $*: exit $rc, said: $got"
}
expect 2 'is missing' run.db
expect 2 'must end in .png, .svg, .pdf or .html' run.db -o run.gif
expect 3 'No such file' nosuch.db -o run.png
expect 3 'not a Coalmine database' bad.png -o run.png
expect 3 'no such run' run.db --run nosuch -o run.png
expect 4 'No such file' run.db --run bad -o nosuch/run.png
PATH=/nonexistent expect 4 'gnuplot is not installed' run.db --run bad -o run.png
PATH=/nonexistent expect 0 'without pictures' run.db --run bad --html -o plain.html
if grep -q '<img' plain.html || ! grep -q 'A picture is missing' plain.html; then fail "the page without gnuplot"; fi
[ ! -e run.png ] || fail "a picture was left behind"
[ -z "$(find . -name '*tmp*')" ] || fail "left behind: $(find .)"
exit $failed
