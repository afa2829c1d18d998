#!/usr/bin/env bash
# The examples of docs/ci do what they say. Each is run as its service runs it, on three repositories: a good one, a bad one with more findings
# than GitHub shows, and that one with a .coalmine.yaml that lets them pass.
set -u
build=$(realpath "${BUILD:-build}")
here=$PWD/docs/ci
base=$PWD/docs/checks/base.yaml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export PATH="$build:$PATH" GIT_CONFIG_GLOBAL=/dev/null
failed=0
fail() { echo "FAILED: $*"; failed=1; }
# expect STATUS WHAT COMMAND...
expect() {
    local want=$1 what=$2 rc
    shift 2
    "$@" >out 2>err
    rc=$?
    [ $rc = "$want" ] || { fail "$what on the $which repository: exit $rc, wanted $want"; tail -n 3 out err; }
}
# The value of KEY below the first line that holds AFTER: what stands on the line, a block, or the items of a list, one a line.
value() { # FILE AFTER KEY
    awk -v after="$2" -v key="$3:" '
        index($0, after) { on = 1 }
        inside { match($0, /^ */)
            if (NF && RLENGTH <= depth) exit
            sub(/^ *(- )?/, ""); print }
        on && !inside && ($1 == key || $1 " " $2 == "- " key) { match($0, /^ */); depth = RLENGTH
            sub(/^ *(- )?[^ ]*: */, "")
            if ($0 == "" || $0 == "|") inside = 1; else { print; exit } }' "$here/$1"
}

FINDINGS=12
for which in good bad settled; do
    mkdir -p "$work/$which/deploy"
    for i in $(seq $FINDINGS); do
        sed "s/name: podinfo$/name: app$i/; $([ $which = good ] || echo 's/stepWeight: 10/stepWeight: 110/')" "$base" >"$work/$which/deploy/app $i.yaml"
    done
done
printf 'ignore:\n  - id: CM101\n    reason: settled\n' >"$work/settled/.coalmine.yaml"

# The steps are scripts for `bash -e`, or for bash with pipefail where the workflow names its shell.
github() {
    local script
    script=$(value github-workflow.yml 'name: Check Canaries' run)
    [ -n "$script" ] || fail "no step"
    export GITHUB_STEP_SUMMARY=$PWD/summary.md
    for shell in "bash -e" "bash --noprofile --norc -eo pipefail"; do
        rm -f summary.md coalmine.sarif
        # shellcheck disable=SC2086
        expect "$want" "GitHub step with $shell" $shell -c "$script"
        [ "$(grep -c '^::error file=deploy/app [0-9]*.yaml,line=19,col=17,title=CM101' out)" = "$findings" ] || fail "annotations on $which"
        [ "$(grep -o 'deploy/app [0-9]*\.yaml:19' summary.md | sort -u | wc -l)" = "$findings" ] || fail "the summary on $which does not have them all"
        jq -e --argjson n "$findings" '.version == "2.1.0" and ([.runs[0].results[] | select(has("suppressions") | not)] | length) == $n' coalmine.sarif \
            >/dev/null || fail "SARIF on $which"
    done
}
minimal_workflow() {
    expect "$want" "the workflow of README.md" bash -e -c "$(value README.md 'name: Check and test Canaries' run)"
}
# GitLab starts a shell through the entrypoint of the image, which here is the program itself unless the job names another one.
gitlab() {
    local script entrypoint shell
    script=$(value gitlab-ci.yml 'stage: test' script)
    entrypoint=$(value gitlab-ci.yml 'image:' entrypoint)
    [ -n "$entrypoint" ] || entrypoint=$(sed -n 's/^ENTRYPOINT //p' "$here/Dockerfile")
    entrypoint=$(jq -r '.[0] | sub(".*/"; "")' <<<"$entrypoint")
    for shell in "sh -e" "bash -eo pipefail"; do
        # shellcheck disable=SC2086
        expect "$want" "GitLab job with $shell" $entrypoint $shell -c "$script"
        [ "$(grep -c '<failure' coalmine.xml)" = "$findings" ] || fail "GitLab's report on $which"
    done
}
# pre-commit runs the entry in the root of the repository when a file matches, with the files unless told otherwise.
pre_commit() {
    [ "$(value pre-commit-config.yaml hooks pass_filenames)" = false ] || fail "pre-commit passes single files, and references between them are lost"
    for file in "deploy/app 1.yaml" .coalmine.yaml; do
        grep -qE "$(value pre-commit-config.yaml hooks files)" <<<"$file" || fail "pre-commit does not look at $file"
    done
    # shellcheck disable=SC2046
    expect "$want" "pre-commit's entry" $(value pre-commit-config.yaml hooks entry)
}
git_hook() {
    git init -q . && git config user.email a@b && git config user.name a
    mkdir -p .git/hooks && cp "$here/git-hook.sh" .git/hooks/pre-commit && chmod +x .git/hooks/pre-commit
    touch readme && git add readme
    expect 0 "git hook, nothing under deploy/" git commit -qm readme
    git add deploy .coalmine.yaml 2>/dev/null || git add deploy
    expect "$want" "git hook" git commit -qm manifests
    git commit -qnm manifests >/dev/null
    # a moved file with a change of its own, beside one that is deleted
    git mv "deploy/app 1.yaml" deploy/moved.yaml && git rm -q "deploy/app 2.yaml"
    sed -i 's/stepWeight: .*/stepWeight: 120/' deploy/moved.yaml
    git add deploy
    expect "$([ $which = settled ] && echo 0 || echo 1)" "git hook, moved and changed" git commit -qm moved
    git reset -q --hard
}
makefile() {
    mkdir -p overlays/prod bin
    cp "deploy/app 3.yaml" overlays/prod/
    printf '#!/bin/sh\nexec cat "$2"/*.yaml\n' >bin/kustomize
    chmod +x bin/kustomize
    PATH="$PWD/bin:$PATH" expect "$((want * 2))" "Makefile" make -s -f "$here/example.mk" check-canaries
    printf '#!/bin/sh\nexit 1\n' >bin/kustomize
    PATH="$PWD/bin:$PATH" expect 2 "Makefile without a working kustomize" make -s -f "$here/example.mk" check-canaries
}
for which in good bad settled; do
    cd "$work/$which" || exit 1
    want=0 findings=0
    [ $which != bad ] || want=1 findings=$FINDINGS
    github
    minimal_workflow
    gitlab
    pre_commit
    git_hook
    makefile
done

# check finds nothing in a Canary whose only metric cannot be judged, so only test stops it.
which=untested
mkdir -p "$work/$which/deploy" "$work/$which/overlays/prod" "$work/$which/bin"
cd "$work/$which" || exit 1
sed 's/- name: request-success-rate/- name: recorded\n        query: min(ratio{pod=~"{{ pods }}"})/' "$base" | tee overlays/prod/app.yaml >deploy/app.yaml
printf 'ignore:\n  - id: CM014\n    reason: settled\n' >.coalmine.yaml
printf '#!/bin/sh\nexec cat "$2"/*.yaml\n' >bin/kustomize && chmod +x bin/kustomize
git init -q . && git add deploy
expect 0 check coalmine check --fail-on warning deploy/
expect 1 'plain test' coalmine test deploy/
each_example_fails() { # WORDS
    local run
    for run in "$(value github-workflow.yml 'name: Test Canaries' run)" "$(value README.md 'name: Check and test Canaries' run)" \
        "$(value gitlab-ci.yml 'stage: test' script)" \
        "$(value pre-commit-config.yaml coalmine-test entry)" "sh '$here/git-hook.sh'" "make -s -f '$here/example.mk' check-canaries || exit 1"; do
        : >coalmine-test.xml
        PATH="$PWD/bin:$PATH" expect 1 "$run" sh -ec "$run"
        grep -q "$1" out err coalmine-test.xml || fail "$run does not say '$1'"
    done
}
each_example_fails 'not tested'

# Only the saved series show that this service is slower than its bound.
which=measured
rm .coalmine.yaml
sed 's/^\( *\)- name: request-success-rate/\1- {name: request-duration, thresholdRange: {max: 500}, interval: 1m}\n&/' "$base" | tee overlays/prod/app.yaml >deploy/app.yaml
mkdir tests && echo '{ not ours' >tests/fixture.yaml
expect 0 'test without series' coalmine test --require-expect deploy/
cat >tests/series.yaml <<END
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: podinfo}
spec: {requests: 50, latency: {p50: 800ms, p99: 2s}, series: [{name: http_requests_total}]}
END
git add deploy tests
each_example_fails request-duration
cp -R overlays/prod overlays/staging
PATH="$PWD/bin:$PATH" expect 0 "an overlay without series of its own" make -s -f "$here/example.mk" overlays/staging.checked
mv tests tests-prod
PATH="$PWD/bin:$PATH" expect 2 "an overlay with series of its own" make -s -f "$here/example.mk" overlays/prod.checked

# Only a scenario shows that this Canary promotes a version which fails one check.
which=scenario
rm -r tests-prod overlays/staging
tee overlays/prod/app.yaml <"$base" >deploy/app.yaml
mkdir tests
printf 'canary: ../deploy\nmetrics: {request-success-rate: [97, 100]}\nexpect: {phase: Failed}\n' >tests/dip.yaml
git add -A deploy tests
each_example_fails dip.yaml
[ $failed = 0 ] && echo "docs/ci: every example does what it says"
exit $failed
