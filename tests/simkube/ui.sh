#!/usr/bin/env bash
# `coalmine ui` and the operator's own page before `coalmine cluster`: what people see and do there, each with rights of their own.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
dir=$(mktemp -d)
pids=() p=''
trap 'for p in "${pids[@]}"; do kill "$p" 2>/dev/null; done; wait; rm -rf "$dir"' EXIT
failed=0
fail() { echo "FAILED - $*"; failed=1; }
ok() { echo "ok - $*"; }
. tests/support/until.sh

"$coalmine" loadtester --port 0 --address 127.0.0.1 >"$dir/gates" 2>&1 &
pids+=($!)
until_true grep -q '^listening on port' "$dir/gates" || { cat "$dir/gates"; exit 1; }
gates=$(sed -n 's/^listening on port //p' "$dir/gates")

cat >"$dir/all.yaml" <<Y
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: Service
metadata: {name: loadtester, namespace: shop, annotations: {test/backend: "http://127.0.0.1:$gates"}}
spec: {ports: [{port: 80}], selector: {app: loadtester}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: c, image: "x:1"}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 2
    iterations: 2
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]
    webhooks:
    - {name: release, type: confirm-rollout, url: "http://loadtester.shop/gate/check"}
    - {name: finish, type: confirm-promotion, url: "http://loadtester.shop/gate/check"}
    - {name: elsewhere, type: confirm-promotion, url: "http://gates.example.com/release"}
Y
"$coalmine" cluster --port 0 --apply crds/canary.yaml --apply crds/metrictemplate.yaml --apply crds/alertprovider.yaml \
    --apply "$dir/all.yaml" --write-kubeconfig "$dir/kubeconfig" >"$dir/url" 2>"$dir/err" &
pids+=($!)
until_true test -s "$dir/url" || { cat "$dir/err"; exit 1; }
api=$(cat "$dir/url")

export HTTP_PROXY=http://127.0.0.1:$gates NO_PROXY='' no_proxy='' # operators call no other host than the load tester
"$coalmine" operator --kubeconfig "$dir/kubeconfig" --mesh-provider kubernetes --port 0 --ui-address 127.0.0.1:0 --ui-user-header X-User \
    --ui-groups-header X-Groups 2>"$dir/log" &
operator=$!
pids+=("$operator")
until_true grep -q '^the page for people is on port' "$dir/log" || { cat "$dir/log"; exit 1; }
operators=http://127.0.0.1:$(sed -n 's/^the page for people is on port //p' "$dir/log")
gzip -dc tests/golden/stored/flight-1.db.gz >"$dir/flight.db" # three releases of a Canary of that name
sqlite3 "$dir/flight.db" "UPDATE ticks SET namespace = 'shop'"
"$coalmine" ui --kubeconfig "$dir/kubeconfig" --port 0 --record "$dir/flight.db" --who ann >"$dir/page" 2>"$dir/err" &
page=$!
pids+=("$page")
until_true test -s "$dir/page" || { cat "$dir/err"; exit 1; }
own=$(sed 's|/#key=.*||' "$dir/page") key=$(sed 's|.*#key=||' "$dir/page")

ask() { # ask PATH [BODY]: of the page with the kubeconfig's rights
    curl -s -H "Coalmine-Key: $key" ${2:+-H 'Content-Type: application/json' -d "$2"} "$own/api/v1/$1"
}
is() { # is WHAT WANTED GOT
    if [ "$3" = "$2" ]; then ok "$1"; else fail "$1: $3"; fi
}
at_rest() { [ "$(ask rollouts | jq -r '.rollouts[0].phase')" = Initialized ]; }
until_true at_rest || { fail "the Canary is not seen: $(ask rollouts)"; tail -n 3 "$dir/log"; }

# ---- the page of a kubeconfig --------------------------------------------------------------------------------
is 'one rollout has its checks and its query' '["request-success-rate",99,true]' \
    "$(ask rollouts/shop/web | jq -c '.checks[0] | [.metric, .min, (.query | contains("web"))]')"
is 'and what has ended, the newest first' '["rolled back","rolled back","promoted"]' "$(ask rollouts/shop/web | jq -c '[.past[].result]')"
is 'time is either worked or waited' true \
    "$(ask rollouts/shop/web | jq '[.past[] | (.ended | fromdate) - (.began | fromdate) - (.workMs + .waitMs) / 1000 | fabs < 1.5] | all')"
is 'with the reason of the newest' '"rolled back"' "$(ask rollouts/shop/web | jq .explanation.ending)"
want=$(ask rollouts/shop/web | jq -c '[.past[].id | tonumber] as $ids | [range(30; -1; -1) as $day | $ids[] + $day * 86400000 | tostring][:20]')
sqlite3 "$dir/flight.db" 'WITH RECURSIVE day(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM day WHERE n < 30)
        INSERT INTO ticks SELECT tick + n * 100, process, namespace, name, spec, kind, at_ms + n * 86400000, phase, before, after FROM ticks, day;
    WITH RECURSIVE day(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM day WHERE n < 30)
        INSERT INTO steps SELECT tick + n * 100, step, notes, ask, answer FROM steps, day'
is 'of a month of releases the newest twenty' "$want" "$(ask rollouts/shop/web | jq -c '[.past[].id]')"
is 'what makes no sense is not offered' '["pause","open","open"]' "$(ask rollouts/shop/web | jq -c '[.actions[].action]')"
is 'a Canary that is not there' '"there is no such Canary"' "$(ask rollouts/shop/nothing | jq .error)"
(curl -sN -m 600 -H "Coalmine-Key: $key" "$own/api/v1/events" >"$dir/stream") &
pids+=($!)
until_true grep -q '^event: list' "$dir/stream" || fail 'the stream does not begin with the list'

# On a busy machine, the dashboard may give up waiting for the state of a gate.
knows_gates() { ask rollouts/shop/web | jq -e '.actions | map(select(.gate)) | select(all(.state))' >"$dir/states"; }
gates_have() { until_true knows_gates && jq -c "$1" "$dir/states"; } # FILTER
gate_state() { gates_have 'map(select(.gate == "release") | [.action, .state])'; }
is 'a closed gate says so' '[["open","closed"]]' "$(gate_state)"
is 'a gate is opened for one release' '"done; the gate is open for the next release"' \
    "$(ask rollouts/shop/web/open '{"gate": "release", "reason": "this one", "once": true}' | jq .said)"
is 'and says that' '[["close","open for the next release"]]' "$(gate_state)"
is 'a later gate would not know that release' '["closed",null]' "$(gates_have '.[] | select(.gate == "finish") | [.state, .once]')"
is 'so it is not opened for it' '"this gate can be opened for one release only after that release has started"' \
    "$(ask rollouts/shop/web/open '{"gate": "finish", "once": true}' | jq .error)"
is 'another release does not pass it' 403 "$(curl -s -o /dev/null -w '%{http_code}' -d '{"name": "web", "namespace": "shop", "checksum": "1"}' "http://127.0.0.1:$gates/gate/check")"
open_gates() { ask rollouts | jq -c '.rollouts[0].openGates'; }
is 'the table does not call it left open' '[]' "$(open_gates)"
is 'a gate of the load tester is opened' '"done; the gate is open for every release"' \
    "$(ask rollouts/shop/web/open '{"gate": "release", "reason": "seen it work"}' | jq .said)"
is 'it is open' 200 "$(curl -s -o /dev/null -w '%{http_code}' -d '{"name": "web", "namespace": "shop"}' "http://127.0.0.1:$gates/gate/check")"
is 'and says for how long' '[["close","open"]]' "$(gate_state)"
left_open() { [ "$(open_gates)" = '["release","finish"]' ]; }
until_true left_open && ok 'the table shows it at rest' || fail "left open: $(open_gates)"
until_true grep -q '^data: .*"openGates":\["release",' "$dir/stream" && ok 'and the stream tells of it' || fail "$(tail -n 3 "$dir/stream")"
told() { ask rollouts/shop/web | jq -e --arg m "$1" '.timeline | any(.message == $m)'; }
until_true told 'open gate release asked for by ann: seen it work' && ok 'who opened it, and why, is kept' || fail 'the reason is lost'
is 'a gate of somebody else is not' true "$(ask rollouts/shop/web/open '{"gate": "elsewhere"}' | jq '.error | contains("not a gate of a load tester")')"
is 'nor one that is not there' '"`gate` must name a webhook of this Canary"' "$(ask rollouts/shop/web/open '{"gate": "x"}' | jq .error)"
is 'who looked at something else may not act' '"another release has begun since you looked at it"' \
    "$(ask rollouts/shop/web/pause '{"version": "6a32c3bb4a1e0da1"}' | jq .error)"
is 'nothing is aborted at rest' '"abort makes no sense now: the release is Initialized"' "$(ask rollouts/shop/web/abort '{}' | jq .error)"
seen=$(ask rollouts/shop/web | jq -r .version)
is 'a pause is asked for' '"pause asked for; the operator acts within a second"' \
    "$(ask rollouts/shop/web/pause "{\"reason\": \"lunch\", \"version\": \"$seen\"}" | jq .said)"
paused() { [ "$(ask rollouts | jq -r '.rollouts[0].waits')" = 'paused by ann: lunch' ]; }
until_true paused && ok 'and the table says who paused it' || fail "paused: $(ask rollouts)"
until_true grep -q '^data: .*"waits":"paused by ann: lunch"' "$dir/stream" && ok 'and so does the stream' || fail "$(tail -n 3 "$dir/stream")"

server=$(grep -o 'http://[0-9.:]*' "$dir/kubeconfig")
is 'the cluster refuses foreign host names' 403 "$(curl -s -o /dev/null -w '%{http_code}' -H 'Host: other.example' "$server/api")"

# ---- the same in a terminal ----------------------------------------------------------------------------------
status() { "$coalmine" status --kubeconfig "$dir/kubeconfig" "$@" 2>&1; }
status | grep -qE '^shop/web +Initialized +no traffic +- +paused by ann: lunch; gates release, finish are open for every release$' && ok 'status has the table' || fail "status: $(status)"
is 'and the names alone' shop/web "$(status -o name)"
is 'one rollout as JSON' '["web","Initialized"]' "$(status web -n shop -o json | jq -c '[.name, .phase]')"
status shop/web | grep -q '^Now  *this version is serving' && ok 'one rollout says what serves' || fail "status shop/web: $(status shop/web)"
is 'and its open gate' 'Gates    gates release, finish are open for every release' "$(status shop/web | grep gate)"
is 'a rollout that is not there' '3 coalmine status: there is no Canary default/nobody' "$(said=$(status nobody); echo "$? $said")"
why() { (cd "$dir" && "$coalmine" why --kubeconfig "$dir/kubeconfig" "$@" 2>&1); }
mv "$dir/flight.db" "$dir/away.db"
why shop/web | grep -q 'no flight record here, and the status of shop/web does not hold its last check' && ok 'why says what is missing' || fail "why: $(why shop/web)"
is 'why suggests the nearest name' '4 hint: did you mean shop/web?' "$(said=$(why shop/webb); echo "$? ${said##*$'\n'}")"
is 'or a list of all' 1 "$(why shop/nothing-alike | grep -c 'lists the Canaries')"
mv "$dir/away.db" "$dir/flight.db"
"$coalmine" status --kubeconfig "$dir/kubeconfig" --watch >"$dir/watched" 2>&1 &
pids+=($!)
until_true grep -q 'shop/web.*are open for every' "$dir/watched" && ok 'status --watch shows them' || fail "watched: $(cat "$dir/watched")"

# ---- the operator's page, behind a login ---------------------------------------------------------------------
create() { curl -s -o /dev/null -H 'Content-Type: application/json' -d "$2" "$api/apis/rbac.authorization.k8s.io/v1/$1"; }
create clusterroles '{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "see"},
    "rules": [{"apiGroups": ["flagger.app"], "resources": ["canaries"], "verbs": ["get", "list", "watch"]}]}'
create namespaces/shop/rolebindings '{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": {"name": "bob", "namespace": "shop"},
    "subjects": [{"kind": "User", "name": "bob"}], "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "see"}}'
theirs=$(curl -s "$operators/" | grep -o 'coalmine-key" content="[^"]*' | sed 's/.*"//')
as() { # as USER PATH [BODY]
    curl -s -H "X-User: $1" -H "Coalmine-Key: $theirs" ${3:+-H 'Content-Type: application/json' -d "$3"} "$operators/api/v1/$2"
}
is 'who forgot the host name is told the option of the operator' true \
    "$(curl -s -H 'Host: rollouts.example.com' "$operators/" | jq '.error | contains("--ui-host")')"
is 'nobody is served without a login' '"nobody is logged in"' "$(as '' rollouts | jq .error)"
is 'who names two users is none of them' '"the user header appears twice"' \
    "$(curl -s -H 'X-User: admin' -H 'x-user: bob' -H "Coalmine-Key: $theirs" "$operators/api/v1/rollouts" | jq .error)"
is 'who may list nothing sees nothing' '[]' "$(as eve rollouts | jq -c .rollouts)"
is 'and finds nothing by its name' '"there is no such Canary"' "$(as eve rollouts/shop/web | jq .error)"
is 'who may list a namespace sees it' '["web"]' "$(as bob rollouts | jq -c '[.rollouts[].name]')"
is 'but has no buttons' '[false]' "$(as bob rollouts/shop/web | jq -c '[.actions[].allowed] | unique')"
is 'and is refused' '"you do not have permission to do this"' "$(as bob rollouts/shop/web/resume '{}' | jq .error)"
patch_of() { # USER FROM TO: the patch for this edit of the YAML that the user sees, or why there is none
    as "$1" play "$(as "$1" rollouts/shop/web | jq --arg from "$2" --arg to "$3" '{base: .yaml, yaml: (.yaml | sub($from; $to))}')" |
        jq '.patch // (.why | split(",")[0])'
}
is 'with a login, a patch has the whole URLs' true \
    "$(patch_of bob 'name: finish' 'name: sign-off' | jq 'contains("sign-off") and contains("url: http://gates.example.com/release")')"
is 'other edits get a patch' '"spec:\n  analysis:\n    threshold: 3\n"' "$(patch_of bob 'threshold: 2' 'threshold: 3')"
create namespaces/shop/roles '{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": {"name": "gates"},
    "rules": [{"apiGroups": ["flagger.app"], "resources": ["canaries"], "verbs": ["list"]}, {"apiGroups": [""], "resources": ["services/proxy"], "verbs": ["create"]}]}'
create namespaces/shop/rolebindings '{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": {"name": "cleo"},
    "subjects": [{"kind": "User", "name": "cleo"}], "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "gates"}}'
as cleo rollouts/shop/web/open '{"gate": "release", "reason": "CHG-1"}' >/dev/null
until_true told 'open gate release asked for by cleo: CHG-1' && ok 'a user who may not create Events is recorded too' || fail 'nobody is recorded'
is 'who has the right may act' '"resume asked for; the operator acts within a second"' "$(as admin rollouts/shop/web/resume "{\"version\": \"$seen\"}" | jq .said)"
until_true grep -q 'shop/web  *Initialized .* -  *gates release' "$dir/watched" && ok 'status --watch follows' || fail "watched: $(cat "$dir/watched")"
until_true told 'resume asked for by admin' && ok 'under their own name' || fail 'somebody else resumed it'
canaries=apis/flagger.app/v1beta1/namespaces/later/canaries
curl -s -o /dev/null -H 'Content-Type: application/json' -d '{"metadata": {"name": "later"}}' "$api/api/v1/namespaces"
curl -s "$api/${canaries/later/shop}/web" | jq '{apiVersion, kind, spec, metadata: {name: "new", namespace: "later"}}' |
    curl -s -o /dev/null -H 'Content-Type: application/json' -d @- "$api/$canaries"
new() { as "$1" rollouts | jq -e 'any(.rollouts[]; .name == "new")' >/dev/null; }
sees_new() { for _ in $(seq 50); do new "$1" && return; sleep 0.1; done; return 1; }
sees_new admin && ok 'who may list all sees a new namespace at once' || fail "a new namespace: $(as admin rollouts)"
new bob && fail 'bob sees a namespace of others'
"$coalmine" operator --ui-address :0 --ui-user-header X-User 2>"$dir/out"
[ $? = 2 ] && grep -q 'must be on loopback' "$dir/out" && ok 'a login is believed on loopback alone' || fail "$(cat "$dir/out")"

# ---- somebody with few rights --------------------------------------------------------------------------------
sed 's/token: admin/as: bob/' "$dir/kubeconfig" >"$dir/bob"
"$coalmine" ui --kubeconfig "$dir/bob" --port 0 >"$dir/bobs" 2>"$dir/err" &
pids+=("$!")
until_true test -s "$dir/bobs"
of_bob() { curl -s -H "Coalmine-Key: $(sed 's|.*#key=||' "$dir/bobs")" "$(sed 's|/#key=.*||' "$dir/bobs")/api/v1/rollouts"; }
hinted() { of_bob | grep -q 'cannot list.*; --namespace shows those of one namespace'; }
until_true hinted && ok 'who may not list all is told how to see some' || fail "$(of_bob)"
: >"$dir/bobs"
"$coalmine" ui --kubeconfig "$dir/bob" --namespace shop --port 0 >"$dir/bobs" 2>"$dir/err" &
pids+=("$!")
until_true grep -q key "$dir/bobs"
deaf() { of_bob | jq -e '(.rollouts | length == 1) and .problem == null and (.unheard | contains("cannot list resource \"events\""))'; }
until_true deaf && ok 'who may not list Events is told that something is missing' || fail "$(of_bob)"

kill "$page" "$operator"
wait "$page" && wait "$operator" && ok 'both end in order' || fail 'SIGTERM'

: >"$dir/log" # or the wait below may find the line of the operator before
"$coalmine" operator --kubeconfig "$dir/kubeconfig" --mesh-provider kubernetes --port 0 --ui-address 127.0.0.1:0 --ui-user-header X-User 2>"$dir/log" &
pids+=("$!")
until_true grep -q '^the page for people is on port' "$dir/log" || fail "$(cat "$dir/log")"
operators=http://127.0.0.1:$(sed -n 's/^the page for people is on port //p' "$dir/log")
is 'an open page goes on with another operator' '"admin"' "$(as admin about | jq .user)"
exit $failed
