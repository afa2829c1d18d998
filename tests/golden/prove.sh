#!/usr/bin/env bash
# coalmine prove as CI uses it: exit codes, JSON, and stories that the other verbs take. docs/whatif/prove.md has its words.
set -u
coalmine=$(cd "${BUILD:-build}" && pwd)/coalmine
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 1
failed=0
fail() { echo "FAILED - $*"; failed=1; }
proves() { # proves CODE TEXT ARGUMENT...
    "$coalmine" prove --mishaps 0 "${@:3}" >out 2>&1
    { [ $? = "$1" ] && grep -qF -- "$2" out; } || fail "prove ${*:3}: $(cat out)"
}
cat >old.yaml <<'END'
canary:
  analysis:
    interval: 1m
    threshold: 2
    maxWeight: 30
    stepWeight: 10
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
    webhooks: [{name: sign-off, type: confirm-promotion, url: "http://gate.test/"}]
END
sed 's/threshold: 2/threshold: 3/' old.yaml >new.yaml

proves 0 '✗ a closed gate' old.yaml --no-stories --max-weight 30 --gone-within 1m --done-within 6m
[ ! -e stories ] || fail "--no-stories has written some"
proves 0 'Not tried: any fault (--mishaps 1)' old.yaml -o wide --no-stories
proves 0 'Not tried: 2 faults before' old.yaml -o wide --no-stories --mishaps 1
proves 1 'stories/podinfo.test.gates.2.yaml' old.yaml new.yaml --strict
proves 1 '"overBudget":true,"story":"stories/podinfo.test.gone-within.yaml","ms":60000' old.yaml --gone-within 59s -o json
proves 1 'takes 6m, longer than 5m' - --done-within 5m <old.yaml
proves 1 'the old policy has rolled it back by then' new.yaml --against old.yaml
! grep -q complete out || fail "a search that ends at its first story is called complete"
proves 0 'never exposes users more' old.yaml --against new.yaml
proves 1 'more than 20%' old.yaml --against new.yaml --max-weight 20
proves 4 'no complete answer (20 states explored)' old.yaml --max-states 20 --max-weight 30
! grep -q ✓ out || fail "something holds in a proof that is not complete"
! grep -qE 'Proved|guarantees hold' out || fail "a proof that is not complete claims success"
proves 4 'cannot write an example' old.yaml --stories old.yaml
proves 3 'none.yaml' old.yaml --against none.yaml
proves 3 'named shop' old.yaml --name shop
proves 2 'a duration such as' old.yaml --gone-within 5
proves 4 '(--max-states)' old.yaml --max-states 20
proves 0 'a/b/podinfo.test.gates.yaml' old.yaml --stories a/b
proves 0 '  1 failed check does not stop a promotion' old.yaml --no-stories
proves 0 'Not covered: a promotion by hand, routes changed by hand, a primary that is down, a deploy' old.yaml -o wide --no-stories
proves 0 '"checks":3,"exceptions":["promote","routes","primary-down","edit"]' old.yaml --no-stories -o json
sed 's/type: confirm-promotion/timeout: 10s/' old.yaml >quick.yaml
sed 's/type: confirm-promotion/timeout: 30m/' old.yaml >slow.yaml
proves 1 'can stay for 31m after the first failed check (including the timeouts of webhooks; otherwise 1m)' slow.yaml --gone-within 2m
proves 1 'can expose users more' slow.yaml --against quick.yaml
sed 's|^canary:|&\n  annotations: {coalmine.dev/group: shop}|' old.yaml >member.yaml
proves 4 'the other members of group "shop"' member.yaml --no-stories --done-within 6m
for factor in 100 1; do
    mkdir "times-$factor"
    cat >"times-$factor/shop.yaml" <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: test}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 2, stepWeight: 20, maxWeight: 40, metrics: [{name: errors, interval: 1m, templateRef: {name: errors}, thresholdRange: {max: 1}}]}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: test}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: $factor * max(error_ratio{app="{{ target }}"})
END
    sed '/^---/,$d; s/shop/cart/' "times-$factor/shop.yaml" | sed 's/name: errors, interval.*{max: 1}/name: request-duration, interval: 1m, thresholdRange: {max: 500}/' >"times-$factor/cart.yaml"
done
sed 's/maxWeight: 40/iterations: 3/' times-1/cart.yaml >wrong.yaml
proves 3 CM104 wrong.yaml
! grep -q ✓ out || fail "something holds for a Canary that check refuses"
proves 1 'can expose users more' times-1/cart.yaml --against wrong.yaml
proves 4 'the change of MetricTemplate test/errors' times-1 --against times-100 --name shop
proves 0 'never exposes users more' times-1 --against times-1
"$coalmine" diff times-100 times-1 --rps 1 --runs 100 >out 2>&1
grep -q '^? It is not known.*MetricTemplate test/errors' out || fail "diff of a template: $(cat out)"

"$coalmine" test --require-expect stories >out 2>&1 || fail "test: $(cat out)"
{ "$coalmine" simulate stories/podinfo.test.gates.yaml --db run.db && "$coalmine" report run.db -o run.svg; } >out 2>&1 || fail "report: $(cat out)"
# Of three pods, weight 10 gives the canary 1 + 3, and weight 45 gives it 2 + 2.
cat >pods.yaml <<'END'
{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop}, spec: {replicas: 3, selector: {matchLabels: {app: shop}},
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: app, image: shop}]}}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: shop, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: "10=3m, 45=manual"}},
  spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}, service: {port: 80},
    analysis: {interval: 1m, threshold: 2, stepWeights: [10, 45], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}}}
END
"$coalmine" prove --mishaps 0 pods.yaml --no-stories >out 2>&1
for words in '50% of the traffic, until a person' 'its step at 25%' 'traffic when a check fails           at most 50%'; do
    grep -qF "$words" out || fail "shares of pods: $(cat out)"
done
"$coalmine" diff old.yaml new.yaml --rps 1.7 --comply counted-requests >out 2>&1 # an independent Monte Carlo stops 54% before, and 41% after
grep -q '^✗ ..Worse:.. a version with 5% errors is mostly promoted, and fails .* even before the verdict' out || fail "diff: $(cat out)"
exit $failed
