#!/usr/bin/env bash
# The server of `coalmine ui`: each of its guards is broken here once, and what it plays is held to the verbs that do the same.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
dir=$(mktemp -d)
server=''
trap '[ -z "$server" ] || kill "$server" 2>/dev/null; wait; rm -rf "$dir"' EXIT
failed=0
fail() { echo "FAILED - $*"; failed=1; }
ok() { echo "ok - $*"; }

start() { # start OPTION...: a page without a cluster; sets $url and $key
    [ -z "$server" ] || { kill "$server"; wait "$server"; }
    : >"$dir/url"
    "$coalmine" ui --port 0 "$@" >"$dir/url" 2>"$dir/err" &
    server=$!
    for _ in $(seq 600); do [ -s "$dir/url" ] && break; kill -0 "$server" 2>/dev/null || break; sleep 0.1; done
    [ -s "$dir/url" ] || { cat "$dir/err"; exit 1; }
    url=$(sed 's|/#key=.*||' "$dir/url") key=$(sed 's|.*#key=||' "$dir/url")
}
# status OPTION...: of a request that is right but for these options of curl
status() { curl -s -o "$dir/body" -w '%{http_code}' -H "Coalmine-Key: $key" "$@"; }
post() { status -H 'Content-Type: application/json' --data-binary @"$dir/question" "$@"; }
refused() { # refused WANTED WHAT STATUS
    if [ "$3" = "$1" ] && jq -e '.error | length > 0' "$dir/body" >/dev/null; then ok "$2"; else fail "$2: $3 $(head -c 300 "$dir/body")"; fi
}

start --play
port=${url##*:}
question() { jq -Rs "{yaml: .} + $1" "$2" >"$dir/question"; }
question '{}' docs/whatif/istio.yaml
[ "$(post "$url/api/v1/play")" = 200 ] || fail "play: $(head -c 300 "$dir/body")"

status --compressed -H 'Accept-Encoding: gzip, zstd' -D "$dir/headers" "$url/" >/dev/null
{ grep -qi '^Content-Encoding: zstd' "$dir/headers" && grep -qi '<!doctype html' "$dir/body"; } || fail 'the page is not compressed'

# ---- guards -----------------------------------------------------------------------------------------------
[ "$(status "$url/api/v1/about")" = 200 ] || fail "about"
for host in localhost LOCALHOST:1 127.0.0.1 "127.0.0.1:$port" '[::1]:80'; do
    [ "$(status -H "Host: $host" "$url/api/v1/about")" = 200 ] || fail "Host: $host is refused"
done
for host in example.com localhost.example.com 127.0.0.1.example.com "localhost:$port.example.com" 0.0.0.0 10.0.0.1 '[::2]' 'localhost:x' '[::1' ''; do
    for path in / /api/v1/about /api/v1/events; do
        refused 403 "a page that is bound to '$host' gets no $path" "$(status -m 5 -H "Host: $host" "$url$path")"
    done
done
with() { curl -s -o "$dir/body" -w '%{http_code}' -H "Coalmine-Key: $1" "$url/api/v1/about"; }
refused 403 'a wrong key is refused' "$(with "${key%?}x")"
refused 403 'half a key is refused' "$(with "${key%?}")"
refused 403 'a request without a key is refused' "$(curl -s -o "$dir/body" -w '%{http_code}' "$url/api/v1/about")"
refused 403 'a stream without a key is refused' "$(curl -s -m 5 -o "$dir/body" -w '%{http_code}' "$url/api/v1/events")"
refused 403 "another site's page may not ask" "$(post -H 'Origin: http://example.com' "$url/api/v1/play")"
refused 403 'nor one of another port' "$(post -H "Origin: http://127.0.0.1:1" "$url/api/v1/play")"
refused 403 'nor one without an origin' "$(post -H 'Origin: null' "$url/api/v1/play")"
refused 403 'nor one that the browser calls foreign' "$(post -H 'Sec-Fetch-Site: cross-site' "$url/api/v1/play")"
[ "$(post -H "Origin: $url" -H 'Sec-Fetch-Site: same-origin' "$url/api/v1/play")" = 200 ] || fail 'its own page is refused'
refused 415 'a form is no question' "$(status -d 'yaml=x' "$url/api/v1/play")"
refused 415 'plain text is none' "$(status -H 'Content-Type: text/plain' -d '{}' "$url/api/v1/play")"
refused 405 'PUT is refused' "$(post -X PUT "$url/api/v1/play")"
refused 405 'a question is not asked by GET' "$(status "$url/api/v1/play")"
refused 404 'what is not there is not found' "$(status "$url/api/v1/nothing")"
refused 404 'without a cluster there are no rollouts' "$(status "$url/api/v1/rollouts/test/podinfo")"
refused 404 'without a flight record nothing is decided again' "$(post "$url/api/v1/decide")"
head -c 300000 /dev/zero | tr '\0' ' ' >"$dir/large"
[ "$(status -H 'Content-Type: application/json' --data-binary @"$dir/large" "$url/api/v1/play")" = 413 ] && jq -e .error "$dir/body" >/dev/null && ok 'a large body is refused' ||
    fail 'a large body is taken'

status -D "$dir/head" "$url/" >/dev/null
nonce=$(sed -n "s/.*script-src 'nonce-\([0-9a-f]*\)'.*/\1/p" "$dir/head")
grep -qi "^Content-Security-Policy: default-src 'none'; .*frame-ancestors 'none'" "$dir/head" && [ ${#nonce} = 32 ] &&
    grep -qi '^Cache-Control: no-store' "$dir/head" && ! grep -qE 'COALMINE_(NONCE|KEY)' "$dir/body" && ! grep -q "$key" "$dir/body" && ok 'the page lets nothing in, and does not hold the key' ||
    fail "the page: $(cat "$dir/head")"
status -D "$dir/head" "$url/" >/dev/null
grep -q "$nonce" "$dir/head" && fail 'a nonce is used twice'
before=$key
start --play --host pages.example.com
[ "$key" != "$before" ] && ok 'each start has a key of its own' || fail 'the key stays'
[ "$(status -H 'Host: pages.example.com' "$url/api/v1/about")" = 200 ] && ok '--host adds a name' || fail '--host adds no name'
"$coalmine" ui --play --port 0 --address 300.1.1.1 2>"$dir/err"
[ $? = 4 ] || fail 'an address that is none'

# ---- play -------------------------------------------------------------------------------------------------
jq -S '.findings |= map(del(.file))' >"$dir/want" < <("$coalmine" check --no-config -o json docs/whatif/istio.yaml 2>/dev/null)
same() { # same WHAT FILTER: of the answer, beside $dir/want
    if jq -S "$2" "$dir/body" | diff - "$dir/want" >"$dir/diff"; then ok "$1"; else fail "$1: $(head -5 "$dir/diff")"; fi
}
question '{}' docs/whatif/istio.yaml
post "$url/api/v1/play" >/dev/null
same 'it finds what check finds' '{findings: .findings | map(del(.file)), summary}'
"$coalmine" explain -o json --profile default docs/whatif/istio.yaml | jq -S '.[0] | del(.profile)' >"$dir/want"
same 'it tells what explain tells' .explain
jq -r .scenario "$dir/body" >"$dir/play.yaml"
"$coalmine" simulate -o json "$dir/play.yaml" | jq -S '.[0] | del(.file)' >"$dir/want"
same 'its scenario plays the same release' '.run | del(.file)'
[ "$(jq '.chances.missedFault.p < 0.05 and .chances.falseRollback.p < 0.05' "$dir/body")" = true ] || fail "chances: $(jq -c .chances "$dir/body")"

sed 's|^metadata:|&\n  annotations: {coalmine.dev/metric-error-budget: "7", coalmine.dev/judge.request-success-rate: "k-of-n k=2 n=3", example.com/team: a}|' \
    docs/whatif/istio.yaml >"$dir/judged.yaml"
question '{}' "$dir/judged.yaml"
post "$url/api/v1/play" >/dev/null
jq -r .scenario "$dir/body" | grep -o '[a-z.]*/[a-z.-]*: .*' | sort >"$dir/got"
printf '%s\n' 'coalmine.dev/judge.request-success-rate: k-of-n k=2 n=3' 'coalmine.dev/metric-error-budget: "7"' | diff "$dir/got" - &&
    ok 'its scenario judges as the annotations say' || fail "$(jq .scenario "$dir/body")"

sed 's|^  analysis:|&\n    webhooks: [{name: back, type: rollback, url: "http://loadtester.test/rollback/check"}]|' docs/whatif/istio.yaml >"$dir/switch.yaml"
question '{}' "$dir/switch.yaml"
post "$url/api/v1/play" >/dev/null
[ "$(jq -r .run.canaries[0].phase "$dir/body")" = Succeeded ] && ok 'nobody wants a rollback' || fail "a rollback switch: $(jq -c .run.canaries "$dir/body")"

# In blue/green no user reaches a release before its promotion: a load test does.
sed 's|stepWeight: .*|iterations: 5|; /maxWeight/d; s|^  analysis:|&\n    webhooks: [{name: load, url: "http://loadtester.test/", metadata: {cmd: "hey -z 1m http://podinfo-canary.test:9898/"}}]|' \
    docs/whatif/istio.yaml >"$dir/load.yaml"
question '{}' "$dir/load.yaml"
post "$url/api/v1/play" >/dev/null
[ "$(jq -r '.run.canaries[0].phase == "Succeeded" and .chances.falseRollback.p < 0.05' "$dir/body")" = true ] && ok 'a load test makes values' ||
    fail "a load test: $(jq -c '[.why, .run.canaries, .chances]' "$dir/body")"
sed 's/cmd: "[^"]*"/type: bash/' "$dir/load.yaml" >"$dir/silent.yaml"
question '{}' "$dir/silent.yaml"
post "$url/api/v1/play" >/dev/null
[ "$(jq -r .run.canaries[0].phase "$dir/body")" = Failed ] && ok 'without one there are none' || fail "no load test: $(jq -c .run.canaries "$dir/body")"

# A MetricTemplate of the text counts. One that is not understood gives no chances.
templated() { # QUERY
    cat >"$dir/templated.yaml" <<EOF
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 2, stepWeight: 10, maxWeight: 50, metrics: [{name: own, interval: 1m, templateRef: {name: own}, thresholdRange: {max: 1}}]}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: own}
spec: {provider: {type: prometheus, address: "http://prometheus.test"}, query: '$1'}
EOF
    question '{errors: 0.05}' "$dir/templated.yaml"
    post "$url/api/v1/play" >/dev/null
}
templated '100 * sum(rate(calls{app="shop",code=~"5.."}[1m])) / sum(rate(calls{app="shop"}[1m]))'
[ "$(jq '.run.canaries[0].phase == "Failed" and .chances.missedFault.p < 0.05' "$dir/body")" = true ] && ok 'an error rate of a template sees errors' ||
    fail "a template: $(jq -c '[.why, .run.canaries, .chances]' "$dir/body")"
templated '100 * sum(rate(calls_total{app="shop",code=~"5.."}[1m])) / sum by (pod) (rate(calls_total{app="shop"}[1m]))'
[ "$(jq '.chances.falseRollback.p == 1 and (.flaws[0] | contains("has no value"))' "$dir/body")" = true ] && ok 'the chances are those of the query as it is written' ||
    fail "a query without a value: $(jq -c '[.why, .flaws, .chances]' "$dir/body")"
templated 'sum(queue_depth{app="shop"})'
[ "$(jq '(has("chances") | not) and .notModelled[0].what == "metric own"' "$dir/body")" = true ] && ok 'what is not modelled gets no figure' ||
    fail "an unknown query: $(jq -c '[.why, .notModelled, .chances]' "$dir/body")"

question '{errors: 0.05, profile: "flagger-1.44"}' docs/whatif/istio.yaml
post "$url/api/v1/play" >/dev/null
[ "$(jq -r '[.run.profile, .run.canaries[0].phase] | join(" ")' "$dir/body")" = 'flagger-1.44 Failed' ] && ok 'a bad release is rolled back' ||
    fail "a bad release: $(jq -c .run.canaries "$dir/body")"
question '{requests: 0}' docs/whatif/istio.yaml
post "$url/api/v1/play" >/dev/null
[ "$(jq -r .run.canaries[0].phase "$dir/body")" = Failed ] && ok 'without traffic nothing is promoted' || fail 'no traffic'

sed 's/threshold: [0-9]*/threshold: 7/' docs/whatif/istio.yaml >"$dir/edited.yaml"
jq -n --rawfile yaml "$dir/edited.yaml" --rawfile base docs/whatif/istio.yaml '{$yaml, $base}' >"$dir/question"
post "$url/api/v1/play" >/dev/null
[ "$(jq -r .patch "$dir/body")" = "$(printf 'spec:\n  analysis:\n    threshold: 7')" ] && ok 'an edit becomes a patch' || fail "patch: $(jq .patch "$dir/body")"

sed 's|^metadata:|&\n  annotations: {coalmine.dev/watch: 5m}|' docs/whatif/istio.yaml >"$dir/baked.yaml"
jq -n --rawfile yaml docs/whatif/istio.yaml --rawfile base "$dir/baked.yaml" '{$yaml, $base}' >"$dir/question"
post "$url/api/v1/play" >/dev/null
[ "$(jq -r .patch "$dir/body")" = "$(printf 'metadata:\n  annotations:\n    coalmine.dev/watch: null')" ] &&
    ok 'a patch removes only the annotations that were deleted' || fail "patch: $(jq .patch "$dir/body")"

sed '/^metadata:/,/^spec:/s/name: [a-z]*/name: other/' "$dir/edited.yaml" >"$dir/other.yaml"
jq -n --rawfile yaml "$dir/other.yaml" --rawfile base docs/whatif/istio.yaml '{$yaml, $base}' >"$dir/question"
post "$url/api/v1/play" >/dev/null
[ "$(jq .patch "$dir/body")" = null ] && ok 'another Canary does not' || fail "patch: $(jq .patch "$dir/body")"

printf 'canary: /etc/passwd\n' >"$dir/file.yaml"
question '{}' "$dir/file.yaml"
[ "$(post "$url/api/v1/play")" = 200 ] && [ "$(jq 'has("run")' "$dir/body")" = false ] && ok 'files that a text names are not read' || fail 'a file is read'
sed 's/threshold: [0-9]*/threshold: many/' docs/whatif/istio.yaml >"$dir/broken.yaml"
question '{}' "$dir/broken.yaml"
post "$url/api/v1/play" >/dev/null
[ "$(jq '.summary.errors > 0 and (.why | length > 0)' "$dir/body")" = true ] && ok 'a broken Canary has findings alone' || fail "a broken Canary: $(head -c 300 "$dir/body")"
jq -cn '{apiVersion: "flagger.app/v1beta1", kind: "Canary", metadata: {name: "a", namespace: "b"}, spec: {targetRef: {apiVersion: "apps/v1",
    kind: "Deployment", name: "a"}, service: {port: 80}, analysis: {interval: "1m", threshold: 5, stepWeight: 1,
    webhooks: [range(1000) | {name: "w\(.)", url: "http://a.b/"}]}}}' >"$dir/long.yaml"
question '{}' "$dir/long.yaml"
[ "$(post "$url/api/v1/play")" = 200 ] && [ "$(jq '(has("run") | not) and (.why | contains("64"))' "$dir/body")" = true ] &&
    ok 'what takes long to play is not played' || fail "1000 webhooks: $(jq -c .why "$dir/body")"
sed 's/stepWeight: .*/iterations: 1000000000/; /maxWeight/d; s/threshold: [0-9]*/threshold: 1000/' docs/whatif/istio.yaml >"$dir/long.yaml"
question '{}' "$dir/long.yaml"
post "$url/api/v1/play" >/dev/null
[ "$(jq '(has("chances") | not) and (.why | contains("too long"))' "$dir/body")" = true ] && ok 'nor played a thousand times' ||
    fail "a billion iterations: $(jq -c '[.why, .chances]' "$dir/body")"
for question in '[]' '{' '{"yaml":1}' '{"yaml":"","errors":2}' '{"yaml":"","requests":-1}' '{"yaml":"","latencyMs":0}' '{"yaml":"","profile":"x"}'; do
    printf '%s' "$question" >"$dir/question"
    refused 400 "$question is no question" "$(post "$url/api/v1/play")"
done

# ---- decided again ----------------------------------------------------------------------------------------
gzip -dc tests/golden/stored/flight-1.db.gz >"$dir/flight.db"
start --play --record "$dir/flight.db"
sqlite3 "$dir/flight.db" 'SELECT canary FROM specs LIMIT 1' | jq '.spec.analysis.threshold = 50' >"$dir/canary.json"
jq -Rs '{namespace: "default", name: "web", yaml: .}' "$dir/canary.json" >"$dir/question"
"$coalmine" replay "$dir/flight.db" default/web --spec "$dir/canary.json" -o json | jq -S 'select(.releases) | [.releases[] | [.recorded, .changed]]' >"$dir/want"
[ "$(post "$url/api/v1/decide")" = 200 ] && jq -e 'length == 3' "$dir/want" >/dev/null || fail "decide: $(head -c 300 "$dir/body")"
same 'a record is decided again as replay does it' '[.releases[] | [.was, .would]]'
jq '.yaml = "kind: Pod"' "$dir/question" >"$dir/other" && mv "$dir/other" "$dir/question"
refused 400 'without a Canary nothing is decided' "$(post "$url/api/v1/decide")"
jq -n '{namespace: "default", name: "web", yaml: ("a: [" + ([range(60000) | "1"] | join(",")) + "]")}' >"$dir/question"
refused 400 'nor with more than the editor takes' "$(post "$url/api/v1/decide")"
grep -q 'more than 50000 values' "$dir/body" || fail "60000 nodes: $(cat "$dir/body")"
echo 'no record' >"$dir/none.db"
start --play --record "$dir/none.db"
jq -Rs '{namespace: "default", name: "web", yaml: .}' "$dir/canary.json" >"$dir/question"
refused 502 'a file that is no record is named' "$(post "$url/api/v1/decide")"

# ---- files ------------------------------------------------------------------------------------------------
start scenarios/demo/bad.yaml docs/whatif/istio.yaml
status "$url/api/v1/about" >/dev/null
[ "$(jq -c '[.readOnly, (.files | length), .files[0].run.canaries[0].phase, .files[1].run]' "$dir/body")" = '[true,2,"Failed",null]' ] &&
    ok 'files are opened, scenarios as they were played' || fail "files: $(head -c 300 "$dir/body")"
under_way() { # a release of the scenario's file, two steps on
    [ "$(curl -s -H "Coalmine-Key: $key" "$url/api/v1/rollouts" | jq -c '[.rollouts[] | [.name, .phase, .weight]]')" = '[["bad","Progressing",20]]' ]
}
for _ in $(seq 50); do under_way && break; sleep 0.1; done
if under_way; then ok 'a scenario is under way'; else fail "a scenario: $(curl -s -H "Coalmine-Key: $key" "$url/api/v1/rollouts")"; fi
is_told=$(curl -s -H "Coalmine-Key: $key" "$url/api/v1/rollouts/test/bad" | jq -c '[.checks[0].verdict, .checks[0].value, (.steps | length > 2), ([.actions[].allowed] | unique)]')
[ "$is_told" = '["pass",99.9,true,[false]]' ] && ok 'with its checks, and nobody can change it' || fail "a scenario's rollout: $is_told"
interval=$(curl -s -H "Coalmine-Key: $key" "$url/api/v1/rollouts/test/bad" | jq -r .yaml | grep -m1 interval:)
[ "$interval" = '    interval: 1m' ] && ok 'its Canary is played as it was written' || fail "the Canary has another interval: $interval"
refused 403 'not even by asking' "$(status -H 'Content-Type: application/json' -d '{}' "$url/api/v1/rollouts/test/bad/abort")"
start scenarios/many/group-good.yaml scenarios/whole-release/window-weekend.yaml
rows() { curl -s -H "Coalmine-Key: $key" "$url/api/v1/rollouts" | jq -c '[.rollouts[] | [.name, .change, .group // .waits]]'; }
want='[["cart","v1 → v2","checkout"],["pay","v1 → v2","checkout"],["web","v1 → v2","checkout"],'
want+='["window-weekend","v1 → v2","it waits for its window on Mon 09:00 Europe/Berlin"]]'
for _ in $(seq 50); do [ "$(rows)" = "$want" ] && break; sleep 0.1; done
if [ "$(rows)" = "$want" ]; then ok 'scenarios keep their groups and windows'; else fail "groups and windows: $(rows)"; fi
# Six pods and maxSurge 0: the weights 10 and 25 are one and two of six pods.
mkdir "$dir/apart"
cat >"$dir/apart/app.yaml" <<'Y'
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 6
  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  selector: {matchLabels: {app: shop}}
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: app, image: "shop:1"}]}}
Y
cat >"$dir/apart/canary.yaml" <<'Y'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, annotations: {coalmine.dev/weight-by: pods}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 2, stepWeights: [10, 25]}
Y
plays_pods() { # plays_pods FILE...
    start --play "$@"
    status "$url/api/v1/about" >/dev/null
    jq '{yaml: .files[0].yaml}' "$dir/body" >"$dir/question"
    post "$url/api/v1/play" >/dev/null
    shares=$(jq -c '[.explain.ticks, .run.rows] | map(map(.canaryShare // 0 | select(. > 0)) | unique)' "$dir/body")
    if [ "$shares" = '[[17,33],[17,33]]' ]; then ok 'a Deployment of another file gives the shares'; else fail "$*: $shares"; fi
}
plays_pods "$dir/apart"
plays_pods "$dir/apart/app.yaml" "$dir/apart/canary.yaml"

# The editor has the findings of `check` for the same files and configuration, also after an edit.
cat >"$dir/apart/budget.yaml" <<'Y'
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec: {maxUnavailable: 0, selector: {matchExpressions: [{key: app, operator: In, values: [shop, cart]}]}}
Y
finds_as_check() { # WHAT JQ: the question is made of the first file
    status "$url/api/v1/about" >/dev/null
    jq ".files[0] | $2" "$dir/body" >"$dir/question"
    post "$url/api/v1/play" >/dev/null
    found=$(jq -c '.findings | map([.file, .line, .id, .message])' "$dir/body")
    wanted=$("$coalmine" check apart -q -o json | jq -c '.findings | map([.file, .line, .id, .message])')
    if [ "$found" = "$wanted" ]; then ok "$1"; else fail "$1: $found, but check has $wanted"; fi
}
cd "$dir" || exit 1
start --play apart
finds_as_check 'the findings are those of check' '{yaml}'
[[ $found == *CM716* ]] || fail "no finding about the disruption budget: $found"
sed -i 's/threshold: 2/treshold: 2/' apart/canary.yaml
finds_as_check 'and follow an edit' '{file: .name, yaml: (.yaml | sub("threshold: 2"; "treshold: 2"))}'
sed -i 's/treshold: 2/threshold: 2/' apart/canary.yaml
echo 'ignore: [{id: CM716, reason: known}]' >.coalmine.yaml
start --play apart
finds_as_check 'and the configuration' '{yaml}'
[[ $found != *CM716* ]] || fail "a rule that is off: $found"

"$coalmine" ui "$dir/nothing.yaml" 2>/dev/null
[ $? = 3 ] || fail 'a file that is not there'
kill "$server"
if wait "$server"; then ok 'SIGTERM ends it in order'; else fail 'SIGTERM'; fi
server=
exit $failed
