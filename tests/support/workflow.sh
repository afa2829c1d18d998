# shellcheck shell=bash disable=SC2154 # the test sets $workflow
# step CODE NAME: run that step of the file $workflow as GitHub does, and expect that exit code. Source this file after cases.sh.
step() {
    local script
    script=$(kubectl patch --local -f - --type merge --patch-file "$workflow" -o json <<<'{"apiVersion": "v1", "kind": "File"}' |
        jq -er --arg name "$2" '.jobs[].steps[] | select(.name == $name).run')
    exits "$1" bash --noprofile --norc -e -c "$script"
}
# Print the services of the table in a Markdown file, in their order.
services_in() { grep '^| `' "$1" | cut -d'`' -f2 | paste -sd' '; }
row_has() { # FILE SERVICE TEXT
    grep "^| \`$2\` " "$1" | grep -qF -- "$3" || fail "expected '$3' in the row of $2:"$'\n'"$(cat "$1")"
}
# Commit the current folder, and prepare a runner for a pull request that has no comment yet.
push() {
    git init -q
    git add -A
    git -c user.name=test -c user.email=test@example.com commit -qm change
    RUNNER_TEMP=$(mktemp -d -p "$work")
    export RUNNER_TEMP GITHUB_STEP_SUMMARY=$RUNNER_TEMP/summary.md GITHUB_OUTPUT=$RUNNER_TEMP/output
    export GH_STORE=$RUNNER_TEMP/comments.json GITHUB_REPOSITORY=me/shop NUMBER=7
    echo '[]' >"$GH_STORE"
}
