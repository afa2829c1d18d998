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
