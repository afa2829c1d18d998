#!/usr/bin/env bash
# Whole jobs of the pull-request workflows in docs/ci, with their `if:` conditions, on a runner that cannot install Coalmine.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=$tools:$root/tests/support:$PATH GIT_CONFIG_GLOBAL=/dev/null KUBECONFIG=/dev/null
command -v kubectl >/dev/null || skip 'no kubectl'
export GITHUB_REPOSITORY=me/shop NUMBER=7 COALMINE_REPOSITORY='' NAME=production RENDER='cat deploy/*' NAMESPACE=shop TESTS=tests
export GH_STORE=$work/comments.json RUNNER_TEMP=$work/runner GITHUB_OUTPUT=$work/runner/output GITHUB_STEP_SUMMARY=$work/runner/summary

# Would GitHub run a step with this condition, when the job's result so far is $result?
is_true() { # CONDITION
    local term terms=${1#'${{ '}
    terms=${terms%' }}'}
    [[ $terms == *@(cancelled|always)'()'* ]] || [ "$result" = green ] || return 1
    while read -r term; do
        case $term in
        '' | '!cancelled()' | 'always()') ;;
        steps.find.outputs.changed) grep -qs '^changed=.' "$GITHUB_OUTPUT" || return 1 ;;
        'github.event.pull_request.head.repo.full_name == github.repository') [ -z "${is_fork-}" ] || return 1 ;;
        "hashFiles('coalmine.sarif') != ''") [ -e coalmine.sarif ] || return 1 ;;
        *) fail "unknown condition: $term" ;;
        esac
    done <<<"${terms//&&/$'\n'}"
}

# Run the steps after the checkout, and set $result to green or red. Any other action counts as a failed installation.
job() { # WORKFLOW
    local id condition script
    rm -rf "$RUNNER_TEMP" && mkdir "$RUNNER_TEMP"
    git clean -qffdx
    result=green
    kubectl patch --local -f - --type merge --patch-file "$root/docs/ci/github-$1.yml" -o json <<<'{"apiVersion": "v1", "kind": "File"}' |
        jq -j '.jobs[].steps[1:][] | (.id // "", .if // "", .run // "false") + "\u0000"' >"$work/steps"
    while read -rd '' -u 4 id && read -rd '' -u 4 condition && read -rd '' -u 4 script; do
        [[ $script != *GITHUB_OUTPUT* ]] || equals "$id" find
        if is_true "$condition"; then bash --noprofile --norc -e -c "$script" || result=red; fi
    done 4<"$work/steps"
}

commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change; }
pull_request() { # FILE...: it edits those files
    git init -q
    mkdir -p deploy prod/shop/web
    touch README.md deploy/canary.yaml prod/shop/web/canary.yaml
    commit
    echo '# edited' | tee "$@"
    commit
}

test_an_unrelated_pull_request_passes_without_coalmine_or_a_comment() {
    local workflow
    pull_request README.md
    echo '[]' >"$GH_STORE"
    for workflow in action chart comment services workflow; do
        job $workflow
        equals "$workflow $result" "$workflow green"
    done
    equals "$(jq length "$GH_STORE")" 0
}

test_an_edit_fails_without_coalmine_and_the_earlier_verdict_goes() {
    local workflow
    pull_request deploy/canary.yaml prod/shop/web/canary.yaml
    jq -n '[": production", "", ": services"] | to_entries | map({id: .key, body: "<!-- coalmine diff\(.value) --> Safe"})' >"$GH_STORE"
    is_fork=1 job chart
    grep -F 'No verdict' "$GITHUB_STEP_SUMMARY"
    equals "$(grep -c Safe "$GH_STORE")" 3
    for workflow in action chart comment services workflow; do
        job $workflow
        equals "$workflow $result" "$workflow red"
    done
    equals "$(jq -c 'map(.body | contains("No verdict"))' "$GH_STORE")" '[true,true,true]'
}

run_cases
