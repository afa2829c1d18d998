#!/usr/bin/env bash
# What `coalmine check` reads, every verb that works on Canaries reads; what it calls an error, they refuse in its words.
set -u
program=$(realpath "${BUILD:-build}")/coalmine
cases=$PWD/tests/golden/check/cases
base=$PWD/docs/checks/base.yaml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failed=0
fail() { echo "FAILED: $*"; failed=1; }
verbs=(explain render simulate sweep mutate tune)
options() { # of a verb, so that it is quick
    case $1 in
    sweep) echo --runs 1 --rps 5 ;;
    mutate) echo --runs 1 ;;
    tune) echo --runs 1 --set analysis.threshold=5 --max-duration 10h ;;
    esac
}
# run VERB INPUT...: its exit status in rc, what it said in out and err
run() {
    local verb=$1
    shift
    # shellcheck disable=SC2046 # words are wanted
    "$program" "$verb" $(options "$verb") "$@" >out 2>err </dev/null
    rc=$?
}
errors() { grep ': error: ' "$1" | sort; }

# each mistake that check knows, in its words and at its place
for case in "$cases"/*.yaml; do
    grep -q 'kind: Canary' "$case" || continue
    "$program" check -q --color never "$case" >said 2>/dev/null </dev/null
    checked=$?
    for verb in "${verbs[@]}"; do
        run "$verb" "$case"
        if grep -q '^# says: CM018' "$case"; then
            { [ $rc = 3 ] && grep -q 'variables are filled in later: .* \[CM018\]$' err; } || fail "$verb ${case##*/}: exit $rc: $(cat err)"
        elif [ $checked = 0 ]; then
            errors err | grep . && fail "$verb ${case##*/}: finds an error that check does not"
            [ $rc -le 1 ] || grep -q '^Left out: ' out || fail "$verb ${case##*/}: exit $rc: $(head -n 3 err)"
        else
            [ $rc = 3 ] || fail "$verb ${case##*/}: exit $rc, check finds errors"
            diff <(errors said) <(errors err) || fail "$verb ${case##*/}: not what check says"
        fi
    done
done

# the forms: two documents, a List, JSON, a folder, a glob, standard input, a scenario that names the file
mkdir -p forms/deploy/sub forms/empty overlay/base overlay/prod
{ echo 'apiVersion: v1'; echo 'kind: ConfigMap'; echo 'metadata: {name: a}'; echo ---; cat "$base"; } >forms/two.yaml
{ echo 'apiVersion: v1'; echo 'kind: List'; echo 'items:'; sed '/^---/d; s/^/    /; 1,/[^ ]/s/^    \([^ #]\)/  - \1/' "$base"; } >forms/list.yaml
cp "$base" forms/deploy/sub/canary.yml
printf 'canary: deploy/sub/canary.yml\ntimeline: [{at: 1m, deploy: v2}]\n' >forms/scenario.yaml
cat >overlay/base/kustomization.yaml <<'END'
resources: [canary.yaml]
END
cp "$base" overlay/base/canary.yaml
printf 'resources: [../base]\npatches: [{path: patch.yaml}]\n' >overlay/prod/kustomization.yaml
printf 'apiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: podinfo}\nspec: {analysis: {threshold: 10}}\n' >overlay/prod/patch.yaml
for verb in "${verbs[@]}"; do
    for form in forms/two.yaml forms/list.yaml forms/deploy 'forms/deploy/**/*.yml' forms/scenario.yaml overlay; do
        run "$verb" "$form"
        { [ $rc -le 1 ] && [ -s out ]; } || fail "$verb $form: exit $rc: $(cat err)"
    done
    run "$verb" overlay
    grep -q "^overlay/prod/kustomization.yaml:2: warning: .* kustomize build overlay/prod | coalmine $verb - " err || fail "$verb: takes a patch for a Canary"
    # shellcheck disable=SC2046
    "$program" "$verb" $(options "$verb") - <forms/list.yaml >out 2>err
    rc=$?
    { [ $rc -le 1 ] && [ -s out ]; } || fail "$verb -: exit $rc: $(cat err)"
    run "$verb" forms/empty
    [ $rc = 3 ] || fail "$verb of an empty folder: exit $rc"
    run "$verb" nosuchfile.yaml
    { [ $rc = 3 ] && grep -q 'nosuchfile.yaml: No such file' err; } || fail "$verb nosuchfile.yaml: exit $rc: $(cat err)"
done

# the values of a chart beside a Canary are no scenario, though they may have a key of that name
mkdir chart
cp "$base" chart/canary.yaml
printf 'image: {tag: 1}\ncanary:\n  enabled: true\n  analysis: {interval: 15s, threshold: 10}\n' >chart/values.yaml
for verb in "${verbs[@]}"; do
    run "$verb" chart
    { [ $rc -le 1 ] && ! grep -q 'error:\|several' err; } || fail "$verb of a folder with values: exit $rc: $(cat err)"
done
[ "$("$program" explain chart -o json 2>/dev/null | jq '[.[].name] | unique | length')" = 1 ] || fail 'explain: values of a chart as a Canary'

# .coalmine.yaml names the provider of Canaries that do not
sed '/provider: istio/d; s/stepWeight: 10/iterations: 3/; /maxWeight/d' "$base" >forms/bare.yaml
(
    mkdir configured && cd configured && echo 'provider: kubernetes' >.coalmine.yaml
    "$program" explain ../forms/bare.yaml | head -n 1 | grep -q 'blue/green on kubernetes' || fail "explain does not know the provider: $("$program" explain ../forms/bare.yaml | head -n 1)"
    "$program" render ../forms/bare.yaml | grep -q VirtualService && fail 'render does not know the provider'
    "$program" simulate ../forms/bare.yaml --db run.db >/dev/null 2>&1
    [ "$(sqlite3 run.db 'SELECT provider FROM canaries')" = kubernetes ] || fail 'simulate does not know the provider'
    exit $failed
) || failed=1

# what a scenario names is held to the same
sed 's/stepWeight: 10/stepWeight: 110/' "$base" >forms/wrong.yaml
printf 'canary: wrong.yaml\ntimeline: [{at: 1m, deploy: v2}]\n' >forms/names.yaml
for verb in "${verbs[@]}"; do
    run "$verb" forms/names.yaml
    { [ $rc = 3 ] && grep -q '^forms/wrong.yaml:19:17: error: .* \[CM101\]$' err; } || fail "$verb of a scenario that names a wrong Canary: exit $rc: $(cat err)"
done

# a comment that silences check lets the others go on, and one Canary is not held to the mistakes of another
sed 's/stepWeight: 10/stepWeight: 110 # coalmine: ignore CM101 to see what comes of it/' "$base" >silent.yaml
run explain silent.yaml
[ $rc = 0 ] || fail "explain silent.yaml: exit $rc: $(cat err)"
{ sed 's/stepWeight: 10/stepWeight: 110/; s/name: podinfo/name: other/' "$base"; echo ---; cat "$base"; } >one-bad.yaml
run explain one-bad.yaml
{ [ $rc = 3 ] && grep -q '^test/podinfo: ' out && ! grep -q '^test/other: ' out; } || fail "explain one-bad.yaml: one Canary silences another, exit $rc: $(cat out)"
run sweep one-bad.yaml
[ $rc = 3 ] || fail "sweep one-bad.yaml: exit $rc"
run sweep --name podinfo one-bad.yaml
[ $rc = 0 ] || fail "sweep --name podinfo one-bad.yaml: exit $rc: $(cat err)"
exit $failed
