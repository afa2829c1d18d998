#!/usr/bin/env bash
# coalmine diff of two folders: one comment for a pull request, never longer than 60,000 characters, and the workflow that posts it.
set -u
root=$PWD
program=$(realpath "${BUILD:-build}")/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GIT_CONFIG_GLOBAL=/dev/null PATH="$work/bin:${program%/*}:$PATH"
cd "$work" || exit 1
failed=0
fail() { echo "FAILED: $*"; failed=1; }
canary() { sed "s/name: podinfo$/name: $1/; s/threshold: 5/threshold: ${2:-5}/" "$root/docs/checks/base.yaml"; }
web() { # the Canary of the stored flight record, with its gate or without
    printf 'apiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: web, namespace: default}\nspec:\n  provider: kubernetes\n'
    printf '  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}\n  service: {port: 80}\n  analysis: {interval: 10s, iterations: 3, threshold: 2%s}\n' "$1"
}
gate=', webhooks: [{name: gate, type: rollout, url: "http://gate.test/"}]'
gzip -dc "$root/tests/golden/stored/flight-1.db.gz" >flight.db

# changed, new, as it was, removed
mkdir -p repo/deploy repo/scenarios
canary shop >repo/deploy/shop.yaml
canary old >repo/deploy/old.yaml
canary cart 5 >repo/deploy/cart.yaml
web "$gate" >repo/deploy/web.yaml
cat >repo/scenarios/cart.yaml <<'END'
title: a bad minute for the cart
manifests: [{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: test}, spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 1m, threshold: 5, stepWeight: 10, maxWeight: 50}}}]
timeline: [{at: 0s, deploy: v2}]
metrics: {request-success-rate: [99.9, 90, 90, 99.9]}
END
cp -r repo/deploy before
echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: old, namespace: test}}' >repo/deploy/old.yaml # without its Canary
canary cart 1 >repo/deploy/cart.yaml
canary new >repo/deploy/new.yaml
web '' >repo/deploy/web.yaml
# With exact windows, a single error rolls the healthy cart back, so its edit is worse too.
"$program" diff before repo/deploy --runs 300 --scrape-interval 0 --record flight.db --scenarios repo/scenarios >comment.md 2>err || fail "diff of two folders: exit $?: $(cat err)"
for line in '^The scenario `repo/scenarios/cart.yaml` ends differently: Succeeded → \*\*Failed\*\*.$' '^`test/old` is removed$' '^`test/new` is new$' '^1 of 3 recorded releases would have ended differently.$' \
    '^| 2026-12-18T19:03:47Z | rolled back | \*\*promoted\*\* |$' 'a bad minute for the cart.*| Succeeded → \*\*Failed\*\* |'; do
    grep -q "$line" comment.md || fail "the comment lacks $line: $(cat comment.md)"
done
[ "$(grep '^`' comment.md)" = '`test/old` is removed
`default/web`: `gate` removed from `webhooks`
`test/cart`: `threshold: 5 → 1`
`test/new` is new' ] || fail "the comment does not begin with the worst edits: $(cat comment.md)"
[ "$(grep -c 'a bad minute' comment.md)" = 1 ] || fail 'a scenario of one Canary is played with another'
"$program" replay flight.db default/web --quiet --spec repo/deploy/web.yaml | grep -q '^default/web: 1 of 3 releases would have ended differently' || fail 'replay says otherwise'
"$program" diff before repo/deploy --runs 300 --record flight.db -o json 2>/dev/null | jq -e '.unchanged == 1 and .removed == 1 and (.canaries | map({key: .canary, value: .}) | from_entries
    | .["default/web"].diff.recorded.flipped == 1 and .["test/new"].new and (.["test/cart"].diff.verdicts.of == 4))' >/dev/null || fail 'the JSON of two folders'
"$program" diff before repo/deploy --runs 300 --record flight.db --exit-code >/dev/null 2>&1; [ $? = 1 ] || fail '--exit-code: a flip is no news'
"$program" diff before before >same.md || fail "nothing changed: exit $?"
[ "$(cat same.md)" = 'The release policies are unchanged.' ] || fail "nothing changed: $(cat same.md)"

# figures that come of missing traffic say so
mkdir green && canary green | sed 's/stepWeight: .*/iterations: 10/; /maxWeight/d' >green/green.yaml
"$program" diff before green --runs 20 2>/dev/null | grep -q 'only a load test reaches this Canary' || fail 'blue/green: nothing is said of its traffic'
grep -q 'load test reaches' comment.md && fail 'a Canary with steps has traffic'

# a change that mends a Canary says so, and is no error
sed 's/threshold: 5/treshold: 5/' before/cart.yaml >before/cart.new && mv before/cart.new before/cart.yaml
"$program" diff before repo/deploy --runs 20 >mended.md 2>/dev/null || fail "a mended Canary: exit $?"
grep -A2 '^`test/cart`' mended.md | grep -q '^It was not valid before' || fail "a mended Canary: $(cat mended.md)"

# a large change: the limit holds, what is left out is counted, and every table is whole
mkdir -p large/before large/after large/scenarios
for i in $(seq 150); do
    name=canary-with-quite-a-long-name-number-$i
    canary "$name" >"large/before/$i.yaml"
    canary "$name" 2 >"large/after/$i.yaml"
done
sed 's/name: cart/name: canary-with-quite-a-long-name-number-1/g' repo/scenarios/cart.yaml >one.yaml
for i in $(seq 500); do sed "s/a bad minute/bad minute $i with a title that is not short 发布/" one.yaml >"large/scenarios/release-$i.yaml"; done
"$program" diff large/before large/after --runs 20 --scenarios large/scenarios/release-1.yaml >large.md || fail "a large change: exit $?"
"$program" diff large/before/1.yaml large/after/1.yaml --runs 20 --scenarios large/scenarios >releases.md || fail "many releases: exit $?"
for file in large.md releases.md; do
    length=$(LC_ALL=C.UTF-8 wc -m <$file)
    { [ "$length" -le 60000 ] && [ "$length" -gt 30000 ]; } || fail "$file has $length characters"
    [ "$(grep -c '<details>' $file)" = "$(grep -c '^</details>' $file)" ] || fail "$file: a part does not end"
    grep -qE '^(… and [0-9]+ more|For the details of [0-9]+ more)' $file || fail "$file does not say what it leaves out"
    grep '^|' $file | grep -v '|$' && fail "$file: a row is cut"
done

# the workflow: the steps as GitHub runs them, in the merge of a pull request, with a gh that keeps comments in a file
step() { awk -v name="- name: $1" 'index($0, name) { on = 1 } on && /run: \|/ { on = 2; next } on == 2 { if ($0 !~ /^          / && NF) exit; print substr($0, 11) }' "$root/docs/ci/github-comment.yml"; }
mkdir bin
ln -s "$root/tests/support/gh" bin/gh
export GH_STORE=$work/comments.json GITHUB_REPOSITORY=me/shop NUMBER=7 GITHUB_STEP_SUMMARY=$work/summary.md
echo '[{"id": 1, "body": "looks good"}]' >"$GH_STORE"
git init -q merge && cd merge || exit 1
git config user.name test && git config user.email test@example.com
cp -r ../before deploy && cp -r ../repo/scenarios tests && git add . && git commit -qm before
git checkout -qb change && rm -r deploy && cp -r ../repo/deploy . && git add -A && git commit -qm after
git checkout -q - && git merge -q --no-ff -m merge change
cp ../flight.db .
for push in 1 2; do
    rm -rf before # as actions/checkout does on a runner that is kept
    for shell in Find Compare Describe Comment; do
        bash --noprofile --norc -eo pipefail -c "$(step $shell)" >../out 2>&1 || fail "push $push, step $shell: exit $?: $(tail -n 3 ../out)"
    done
    jq -e 'length == 2 and .[0].body == "looks good" and (.[1].body | startswith("<!-- coalmine diff -->\n`test/old` is removed") and contains("`test/cart`: `treshold: 5 → (unset)`")
        and contains("`default/web`: `gate` removed")
        and contains("1 of 3 recorded releases would have ended differently"))' "$GH_STORE" >/dev/null || fail "push $push: $(jq -c . "$GH_STORE" | head -c 600)"
done
git worktree remove --force before && git commit -q --allow-empty -m 'no edit' && echo '[]' >"$GH_STORE"
bash -ec "$(step Find; step Describe; step Comment)" >../out 2>&1 && [ ! -s ../out ] && [ "$(jq length "$GH_STORE")" = 0 ] || fail "a comment without an edit: $(cat ../out "$GH_STORE")"
sed 's/stepWeight: 10/stepWeight: many/' "$root/docs/checks/base.yaml" >deploy/broken.yaml && git add deploy && git commit -qm broken
bash -ec "$(step Find; step Compare)" >../out 2>&1 && fail 'diff fails, and its step does not'
bash -ec "$(step Describe; step Comment)" && grep -q 'No verdict' "$GH_STORE" || fail "no comment on a failure: $(cat "$GH_STORE")"
exit $failed
