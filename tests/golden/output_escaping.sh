#!/usr/bin/env bash
# One long hostile text as title, name, note and answer, through the verbs: it stays text in every format.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=$PWD/${BUILD:-build}/coalmine
markup=$PWD/tests/support/markup.pl
policy=$PWD/docs/whatif/istio.yaml
command -v perl >/dev/null || { echo 'perl is not installed'; exit 77; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failures=0

fail() {
    echo "FAILED: $*"
    failures=$((failures + 1))
}

IFS= read -r plain <<'END'
" ' \ ` $(touch ran) %s <b>tag</b> &amp; ]]> 发布 😀 שלום =1+1 @team #1 | *a* _b_ [l](u) ~x~
END
controls='\u001b[2J\u0007\r\n::error file=x::line\t\u007f\u009b\u2028\u202e'
# a text as YAML and JSON have it
text=$(jq -n --arg t "::error::$plain ##[error]x " '$t')
text="${text%\"}$controls end\""

cat >run.yaml <<END
title: $text
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: $text, query: x, thresholdRange: {max: 1}, interval: 1m}]
    webhooks: [{name: $text, type: rollout, url: "http://x/"}]
timeline: [{at: 0s, deploy: v2}, {at: 1m, note: $text}]
metrics: {? $text : [0, 2]}
hooks: {? $text : [200, {status: 500, body: $text}]}
expect: {phase: Succeeded, events: [$text]}
END
cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, namespace: test}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  service: {port: 9898, apex: {annotations: {text: $text}}}
  analysis:
    interval: 1m
    threshold: 5
    iterations: 2
    webhooks: [{name: $text, type: confirm-rollout, url: "http://x/"}]
END

# calm FILE: no character acts on a terminal, no line is a command of a runner, and the text is there
calm() {
    LC_ALL=C.UTF-8 perl -CSD -ne 'print "$ARGV:$.: $_" if /[\x00-\x08\x0b-\x1f\x7f-\x9f\x{2028}-\x{202e}]/ || /^\s*::/ || /##(\[|vso|team)/' "$1" >acts
    [ -s acts ] && fail "$1 acts: $(head -c 300 acts | cat -v)"
    grep -qF '发布 😀 שלום =1+1' "$1" || fail "$1 lacks the text: $(head -c 300 "$1" | cat -v)"
}
# holds FILE: XML whose texts hold the whole text
holds() {
    perl "$markup" "$1" >texts || { fail "$1 is no XML"; return; }
    grep -qF -- "$plain" texts || fail "$1 lacks the text: $(grep -m 2 touch texts)"
}

"$coalmine" simulate run.yaml --db run.db >simulate.txt 2>&1 || fail "simulate: $(head -5 simulate.txt)"
calm simulate.txt
"$coalmine" test run.yaml >test.txt 2>&1
calm test.txt
"$coalmine" test -o tap run.yaml >test.tap 2>&1
calm test.tap
grep -vcE '^(TAP version 13|1\.\.1|not ok 1 - run.yaml|#.*)$' test.tap | grep -qx 0 || fail 'a text ends a comment of TAP'
"$coalmine" test -o junit run.yaml >test.xml
holds test.xml
for format in 'simulate -o json' 'test -o json'; do
    # shellcheck disable=SC2086 # a verb and its option
    "$coalmine" $format run.yaml | jq -e --arg t "$plain" '[.. | strings | select(contains($t))] | length > 0' >/dev/null ||
        fail "$format lacks the text"
done
"$coalmine" explain canary.yaml >explain.txt 2>&1
calm explain.txt

# what a reader of Markdown sees: no mark is left but the text's own, each of them escaped
"$coalmine" explain -o markdown canary.yaml >explain.md
sed 's/interval: 1m/interval: 2m/' "$policy" | "$coalmine" diff "$policy" - --runs 20 --scenarios run.yaml --output markdown >diff.md 2>diff.txt
for page in explain.md diff.md; do
    grep -F 'touch ran' "$page" | LC_ALL=C.UTF-8 perl -CSD -Mutf8 -ne '
        s/\x{2060}//g; s/\\([\\`*_\[\]|~\$#])/$1/g; s/&lt;/</g; s/&gt;/>/g; s/&amp;/&/g; print' >seen
    [ -s seen ] && { grep -qF -- "$plain" seen || fail "$page: $(head -c 400 seen)"; }
    grep -qE '<b>|@team|[^\\]#1|[^\\]\*a' "$page" && fail "$page holds Markdown of the text"
done
grep -qF 'touch ran' explain.md || fail 'explain.md lacks the text'

"$coalmine" render canary.yaml >render.yaml || fail 'render'
"$coalmine" check render.yaml >check.txt 2>&1
grep -q 'CM001' check.txt && fail "render writes no YAML: $(cat check.txt)"
# what check says of a text, in every form; the rule cuts it, so the whole is not there
sed "s/^metadata: {name: podinfo/metadata: {name: $(printf %s "$text" | sed 's/[&\/\\]/\\&/g')/" canary.yaml >named.yaml
for format in text tap github junit; do
    "$coalmine" check -q --color never -o $format named.yaml >"check.$format" 2>&1
    grep -q CM012 "check.$format" || fail "check -o $format: does not speak of the name: $(head -c 300 "check.$format")"
    LC_ALL=C.UTF-8 perl -CSD -ne 'exit 1 if /[\x00-\x08\x0b-\x1f\x7f-\x9f\x{2028}-\x{202e}]/' "check.$format" || fail "check -o $format acts"
done
grep -q '^ *::' check.text check.tap && fail 'a text is a command of a runner'
grep -v '^::\(error\|warning\|notice\) file=' check.github && fail 'a text ends an annotation'
perl "$markup" check.junit >/dev/null || fail 'check -o junit is no XML'
LC_ALL=C.UTF-8 perl -CSD -ne 'exit 1 if /[\x00-\x08\x0b-\x1f\x7f-\x9f\x{2028}\x{2029}\x{feff}]/' render.yaml || fail 'render writes characters that YAML refuses'

if command -v gnuplot >/dev/null; then
    "$coalmine" report run.db -o run.svg || fail 'report -o run.svg'
    holds run.svg
    "$coalmine" report run.db --html -o run.html || fail 'report --html'
    perl -CSD -Mutf8 -0777 -ne 's/<[^>]*>//g; s/&lt;/</g; s/&gt;/>/g; s/&quot;/"/g; s/&#39;/\x27/g; s/&amp;/&/g; print' run.html >texts
    grep -qF -- "$plain" texts || fail 'run.html lacks the text'
    grep -q '<b>tag' run.html && fail 'run.html holds the tag of the text'
    grep -q '<bdi>[^<]*שלום' run.html || fail 'run.html lets the text turn its line'
    "$coalmine" report run.db -o run.png || fail 'report -o run.png'
fi
[ -e ran ] && fail 'a command in the text was run'

[ "$failures" -eq 0 ] && echo "all passed"
[ "$failures" -eq 0 ]
