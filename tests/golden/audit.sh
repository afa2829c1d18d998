#!/usr/bin/env bash
# coalmine audit, and tune on a history, without a server: tests/sources/audit.sh has those.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
work=$(mktemp -d) || exit 1
crds=$PWD/crds cluster=''
trap '[ -z "$cluster" ] || kill "$cluster"; wait; rm -rf "$work"' EXIT
. tests/support/until.sh
istio=$PWD/docs/whatif/istio.yaml rollout=$PWD/docs/migrate/rollout.yaml
cp "$istio" "$work/twin.yaml" && cp -r docs/whatif/shop "$work" && cd "$work" || exit 1
failed=0
fail() { echo "FAILED: $*"; failed=1; }
expect() { # EXIT TEXT WORDS...
    got=$("$coalmine" "${@:3}" 2>&1)
    rc=$?
    if [ $rc -ne "$1" ] || [[ $got != *"$2"* ]]; then fail "${*:3}: exit $rc, said: $got"; fi
}
holds() { jq -e "$1" "$2" >/dev/null || fail "not $1: $(cat "$2")"; }

"$coalmine" audit shop --generate --since 7d --db a.db --runs 1000 -o json >first.json || fail "audit: exit $?"
holds '.past == "generated" and (.canaries | length) == 6 and .notModelled == 1' first.json
holds '.canaries[-1] | .canary == "prod/mailer" and .falseRollbacks == null and .notModelled[0].what == "metric queue"' first.json
holds '.canaries[0] | .canary == "prod/search" and .caught < 0.5 and .flaw == "its query counts the primary too"' first.json
"$coalmine" audit shop --db a.db --runs 1000 --threads 1 -o json | cmp -s - first.json || fail 'a second run on one thread differs'
[ "$(sqlite3 a.db "SELECT sum(releases) || ' ' || sum(rolled_back) FROM audit_hours JOIN audit_canaries USING (canary) WHERE name = 'prod/checkout'")" = \
    "1000 $(jq '.canaries[] | select(.canary == "prod/checkout") | .falseRollbacks.byHour | add' first.json)" ] || fail 'the hours do not add up'
[ -e history.db ] && fail 'a second file'

# a budget makes it a check
one=(audit shop/checkout.yaml --history a.db --runs 1000)
expect 0 'prod/checkout' "${one[@]}"
expect 1 '1 Canary misses the objective' "${one[@]}" --max-false-rollbacks 2%
expect 0 '1 Canary meets the objective' "${one[@]}" --max-false-rollbacks 20% --catch 5%
expect 1 '1 Canary misses the objective' "${one[@]}" --max-false-rollbacks 20% --catch 0.2%
expect 3 'not modelled: metric queue: ' audit shop/mailer.yaml --catch 5% --since 1d

# --incident needs a recorded past; tests/sources/audit_incident.sh replays some
incident=(audit shop --runs 100 --incident '2026-01-10 14:02')
expect 2 'give --prometheus URL' "${incident[@]}"
expect 2 '--generate: ' "${incident[@]}" --generate
expect 2 '--since: ' "${incident[@]}" --history a.db --since 2d
expect 2 "'noon' is no time" "${incident[@]}" --history a.db --incident noon
expect 0 'This history is generated' "${incident[@]}" --name checkout --db a.db
expect 1 'The exit code leaves out 1 of the 6 Canaries' "${incident[@]}" --history a.db
[ "$(sqlite3 a.db 'SELECT count(*) FROM audit_canaries')" = 6 ] || fail 'an incident has replaced the audit'
"$coalmine" "${incident[@]}" --history a.db -o json >incident.json
"$coalmine" "${incident[@]}" --history a.db -o json --threads 1 | cmp -s - incident.json || fail 'an incident differs on one thread'
holds '.canaries[-1] | .canary == "prod/mailer" and .stopped == null' incident.json

# what it stands on is said, and what it cannot use is refused
expect 0 'To use your real traffic' audit shop/cart.yaml --since 2d --runs 100
sed '/metrics:/,$d' shop/cart.yaml >blind.yaml
expect 0 'no check can see a wrong answer' audit blind.yaml --history a.db --runs 100
expect 0 $'✗ prod/cart  0%               0%      none          unreliable\n\nprod/cart: add a metric that sees errors' audit blind.yaml --history a.db --runs 100
expect 0 'no check can see a wrong answer' sweep blind.yaml --runs 100
cat blind.yaml - >pattern.yaml <<'END'
    metrics:
      - name: errors
        thresholdRange: {max: 0.01}
        query: (sum(rate(http_requests_total{app="cart",code="5.."}[1m])) or vector(0)) / sum(rate(http_requests_total{app="cart"}[1m]))
END
expect 3 'metric errors compares with a pattern as text (CM415)' audit pattern.yaml
sed 's/stepWeight: 10/iterations: 5/; /maxWeight/d' shop/cart.yaml >green.yaml
expect 0 'add a load test' audit green.yaml --history a.db --runs 100
expect 0 'test/istio (twin.yaml)' audit "$istio" twin.yaml --since 1d --runs 100
expect 0 'prod/cart' audit shop --name prod/cart --history a.db --runs 100
sed 's/provider: istio/provider: nginx\n  ingressRef: {apiVersion: networking.k8s.io\/v1, kind: Ingress, name: cart}/; s/max: 500/max: 100/' shop/cart.yaml >mean.yaml
# This service has a mean of about 60 ms, and a 99th percentile of 200 ms.
printf -- '---\n{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: cart}, spec: {latency: {p50: 50ms, p99: 200ms}, series: []}}\n' >>mean.yaml
expect 0 'request-duration as a mean latency' audit mean.yaml --since 1d --runs 100 -o wide
[[ $got != *'its usual latency'* ]] || fail 'a mean was taken for a percentile'
sed -i 's/max: 100/max: 40/' mean.yaml
expect 0 '100%, mostly from its usual latency' audit mean.yaml --since 1d --runs 100
# a window that lies in the night is not the reason for what happens at any hour
sed 's/min: 99/min: 99.999/; s/threshold: 5/threshold: 1/; s/interval: 1m/interval: 10m/; s/^  name: cart/&\n  annotations: {coalmine.dev\/window: 9-13 Asia\/Tokyo}/' shop/cart.yaml >nightly.yaml
expect 0 ', mostly from its usual errors' audit nightly.yaml --history a.db --runs 100
expect 0 'The quicker way is a load' audit "$istio" --rps 0.02 --since 2d --runs 400
sed 's/cart/other/' shop/cart.yaml >other.yaml
expect 3 'a.db has no history of its queries' audit other.yaml --history a.db -o wide
sed 's/stepWeight: 10/stepWeight: 110/' other.yaml >wrong.yaml
expect 3 'prod/cart' audit wrong.yaml shop/cart.yaml --history a.db --runs 100
expect 3 'none.db: No such file' audit shop --history none.db
expect 4 'is not a Coalmine database' audit shop --generate --history other.yaml
expect 2 'from 1h to 366d' audit shop --since 30
expect 2 'is not an address' audit shop --prometheus localhost
expect 2 'a history has its own traffic' sweep shop/cart.yaml --history a.db --rps 5
cp a.db damaged.db
sqlite3 damaged.db 'UPDATE histories SET slots = slots + 1'
expect 3 'is damaged' audit shop/cart.yaml --history damaged.db -o wide

# the figures of a converted Rollout are not those of the Rollout
"$coalmine" convert "$rollout" >converted.yaml 2>err
expect 0 'check --argo' audit converted.yaml --since 1d --runs 100

# the refusal of --set names the command that answers
for words in '--db a.db' '--generate --history a.db --since 7d' '--rps 3'; do
    # shellcheck disable=SC2086 # several words
    expect 2 'no option --set' audit --set 'analysis.metrics[0].thresholdRange.min=99,98' shop --name cart -n prod $words
    hint=$(grep '^  coalmine sweep ' <<<"$got")
    got=$(PATH=${coalmine%/*}:$PATH sh -c "$hint" 2>&1) || fail "$hint: exit $?, said: $got"
    [[ $got == *'min=98'* && $got == *'prod/cart'* ]] || fail "$hint: $got"
    [[ $words == --rps* && $got == *' 3 req/s'* || $got == *'generated history'* ]] || fail "$hint: other traffic: $got"
done

# a namespace is given as to kubectl
sed '/namespace: prod/d' shop/cart.yaml >plain.yaml
expect 0 'prod/cart' audit plain.yaml -n prod --history a.db --runs 100
sed 's/stepWeight: 10/stepWeight: 110/' plain.yaml >plain-wrong.yaml
expect 3 'plain-wrong.yaml:' audit plain-wrong.yaml -n prod --name cart --history a.db
expect 3 'no Canary (flagger.app/v1beta1) was found in namespace dev' audit shop/cart.yaml -n dev --history a.db

# Flagger ignores annotations, so its users get no such advice; this judge cannot gather, so only a window helps
sed '0,/^metadata:/s||&\n  annotations: {coalmine.dev/judge.request-success-rate: consecutive k=1 min-samples=5}|' "$istio" >night.yaml
night=(night.yaml --rps 0.02 --since 3d --runs 400 --catch 100% -o json)
advises_window() { "$coalmine" audit "${night[@]}" "$@" | jq -e '.canaries[0] | [.advice, .bolderAdvice] | any(.set.window)' >/dev/null; }
advises_window || fail 'no release window is advised'
advises_window --profile flagger-1.44 && fail 'a release window is advised to users of Flagger'

# with weight by pods, the Deployment in another file sets the canary's share, as in a sweep
sed 's/provider: istio/provider: kubernetes/; s/^  name: cart/&\n  annotations: {coalmine.dev\/weight-by: pods}/' shop/cart.yaml >pods.yaml
stops_with() { # REPLICAS
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: prod}, spec: {replicas: $1, selector: {matchLabels: {app: cart}},
        template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: cart, image: cart}]}}}}" >deployment.yaml
    "$coalmine" audit pods.yaml deployment.yaml --comply counted-requests --rps 0.1 --since 1d --runs 200 --max-false-rollbacks 100% --catch 100%@0% -o json | jq '.canaries[0].falseRollbacks.p'
}
jq -ne "$(stops_with 2) < 0.75 * $(stops_with 50)" >/dev/null || fail 'the number of pods does not count'

# more Canaries than the cache of the temporary database holds, and a wrong one among them
for i in $(seq 200); do echo ---; sed "s/cart/s$i/; $([ "$i" != 150 ] || echo 's/stepWeight: 10/stepWeight: 110/')" shop/cart.yaml; done >many.yaml
"$coalmine" audit many.yaml --since 1h --runs 100 --max-false-rollbacks 100% --catch 100%@0% -o json >many.json 2>err
holds '[.canaries[].canary[6:] | tonumber] | sort == [range(1; 201)] - [150]' many.json
holds '[.canaries[].falseRollbacks.p] | . == (sort | reverse)' many.json

# tune's diff applies, --write makes the same file, and the audit of it agrees
tune=(--history a.db --runs 2000 --max-false-rollbacks 2%)
cp shop/checkout.yaml mine.yaml
"$coalmine" tune mine.yaml "${tune[@]}" >change.diff || fail "tune: exit $?: $(cat change.diff)"
git apply -p0 change.diff || fail "the diff does not apply: $(cat change.diff)"
grep -q '# we are careful with money' mine.yaml || fail 'the comment is gone'
"$coalmine" audit mine.yaml --history a.db --runs 2000 --max-false-rollbacks 2% >out || fail "the advice does not hold: $(cat out)"
"$coalmine" audit shop/checkout.yaml --history a.db -o json >of-audit.json
holds '.canaries[0] | .advice.rolledBackSeconds > .rolledBackSeconds and .advice.failedRequests > .failedRequests' of-audit.json
"$coalmine" tune shop/checkout.yaml --history a.db --max-false-rollbacks 2% -o json >of-tune.json
holds ".advice == $(jq -c '.canaries[0].advice' of-audit.json)" of-tune.json
# a member is added to an item of a list
sed '/^        interval: 1m/d' shop/cart.yaml >terse.yaml
"$coalmine" tune terse.yaml --history a.db --runs 400 --catch 1.2% --max-false-rollbacks 50% --set 'analysis.metrics[0].interval=5m' --write >out 2>&1
grep -q '^        interval: "\?5m' terse.yaml || fail "a metric gets no interval: $(cat out)"
saved() { printf '\357\273\277'; sed 's/$/\r/' "$1"; } # with a BOM and CRLF
saved shop/checkout.yaml >saved.yaml
chmod 600 saved.yaml
expect 0 'saved.yaml is changed' tune saved.yaml "${tune[@]}" --write
saved mine.yaml | cmp -s - saved.yaml || fail "--write: $(cat saved.yaml)"
[ -n "$(find saved.yaml -perm 600)" ] || fail '--write changes the permissions'
caught() { "$coalmine" mutate "$1" --history a.db --runs 1600 -o json | jq -c '[.faults[] | select(.caught) | .fault]'; }
jq -ne "$(caught shop/checkout.yaml) - $(caught mine.yaml) == []" >/dev/null || fail 'the advice loses a fault'
# a field that is new is added, and a value that an anchor shares is left alone
sed 's/^  name: checkout/&\n  annotations:\n    coalmine.dev\/watch: 10m/' shop/checkout.yaml >watch.yaml
"$coalmine" tune watch.yaml "${tune[@]}" --set 'judge.request-success-rate=consecutive k=2' --give-up flapping-errors >change.diff
{ git apply -p0 change.diff && grep -q '^    coalmine.dev/judge.request-success-rate: "consecutive k=2"' watch.yaml; } || fail "a new annotation: $(cat change.diff)"
sed 's/threshold: 2/threshold: \&n 2/; s/{port: 80}/{port: *n}/; /^  service:/{h;d}; $G' shop/checkout.yaml >anchor.yaml
cp anchor.yaml anchor.before
expect 3 'Make the change by hand' tune anchor.yaml "${tune[@]}" --set analysis.threshold=5 --write
cmp -s anchor.yaml anchor.before || fail 'a shared value was changed'

# a cluster gives the same answer as its files
echo '{apiVersion: v1, kind: Namespace, metadata: {name: prod}}' >prod.yaml
"$coalmine" cluster --port 0 --apply "$crds/canary.yaml" --apply "$crds/metrictemplate.yaml" --apply prod.yaml --apply shop/search.yaml --apply shop/checkout.yaml \
    --write-kubeconfig kubeconfig >url 2>err &
cluster=$!
until_true test -s url || fail "no cluster: $(cat err)"
"$coalmine" audit --kubeconfig kubeconfig -n prod --history a.db --runs 1000 >of-cluster 2>&1
"$coalmine" audit shop/search.yaml shop/checkout.yaml --history a.db --runs 1000 | diff - of-cluster || fail 'the cluster differs from its files'

# a cluster without Canaries, and without their CRD, gets the ones that init would write
kill "$cluster" && wait
cat >web.yaml <<'Y'
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: prod}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}, annotations: {linkerd.io/inject: enabled}}, spec: {containers: [{name: web, image: web, ports: [{containerPort: 80}]}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: prod}, spec: {selector: {app: web}, ports: [{name: http, port: 80}]}}
Y
rm url
"$coalmine" cluster --port 0 --apply prod.yaml --apply web.yaml --write-kubeconfig bare >url 2>err &
cluster=$!
until_true test -s url || fail "no cluster: $(cat err)"
expect 0 'In 1 service, a Canary would roll back a release with 100% errors' audit --kubeconfig bare --since 2d --runs 200
kill "$cluster" && wait
cat >rollout-crd.yaml <<'Y'
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: rollouts.argoproj.io},
  spec: {group: argoproj.io, scope: Namespaced, names: {kind: Rollout, plural: rollouts},
    versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
Y
tail -n 1 web.yaml >service.yaml
rm url
"$coalmine" cluster --port 0 --apply prod.yaml --apply rollout-crd.yaml --apply service.yaml --write-kubeconfig argo >url 2>err &
cluster=$!
until_true test -s url || fail "no cluster: $(cat err)"
jq -n '{apiVersion: "argoproj.io/v1alpha1", kind: "Rollout", metadata: {name: "web"}, spec: {replicas: 4, selector: {matchLabels: {app: "web"}},
    template: {metadata: {labels: {app: "web"}, annotations: {"linkerd.io/inject": "enabled"}},
        spec: {containers: [{name: "web", image: "web", ports: [{containerPort: 80}]}]}}}}' |
    curl -fsS --noproxy '*' -o /dev/null -H 'Content-Type: application/json' --data-binary @- \
        "$(grep -o 'http://[0-9.:]*' url)/apis/argoproj.io/v1alpha1/namespaces/prod/rollouts" || fail 'no Rollout'
expect 0 'In 1 service, a Canary would roll back a release with 100% errors' audit --kubeconfig argo --since 2d --runs 200
expect 0 '1 Canary against' audit web.yaml shop/cart.yaml --since 2d --runs 200
expect 0 '1 Canary and 1 Deployment without one' audit web.yaml shop/cart.yaml --deployments --since 2d --runs 200

if command -v gnuplot >/dev/null; then
    expect 0 '' report a.db --html -o a.html
    [ "$(grep -c '<figure>' a.html)" = 5 ] || fail 'not a picture for each Canary with a past'
    grep -q 'metric queue is not modelled' a.html || fail 'the page hides what is not modelled'
    expect 0 '' report a.db --canary checkout -o a.svg
    grep -q 'p99 latency' a.svg || fail 'latency is not drawn'
    expect 3 'no Canary nobody' report a.db --canary nobody -o a.png
fi
exit $failed
