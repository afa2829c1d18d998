# shellcheck shell=bash
# What shell tests share. A test sources this file, defines a function test_NAME for each case, and ends with run_cases:
#
#     . "$(dirname "$0")/../support/cases.sh"
#     test_a_missing_file_is_named() {
#         exits 3 "$coalmine" check gone.yaml
#         says 'gone.yaml'
#     }
#     run_cases
#
# Each case runs in an empty folder of its own, and ends at the first command that fails. CASE=TEXT runs those with TEXT in their name.
set -u
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck disable=SC2034 # for the tests
coalmine=$(cd "$root" && realpath "${BUILD:-build}")/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
out=$work/stdout err=$work/stderr

fail() { # WHY
    echo "$*" >&2
    exit 1
}
skip() { # WHY: skips the whole script, so call it before run_cases
    echo "$*"
    exit 77
}
exits() { # CODE COMMAND...: what it prints is then in the files $out and $err
    local code=0
    "${@:2}" >"$out" 2>"$err" || code=$?
    [ "$code" = "$1" ] || fail "exit $code, expected $1: ${*:2}"$'\n'"$(cat "$out" "$err")"
}
says() { # TEXT: the last command of `exits` printed it
    grep -qF -- "$1" "$out" "$err" || fail "expected '$1' in:"$'\n'"$(cat "$out" "$err")"
}
does_not_say() { # TEXT
    ! grep -qF -- "$1" "$out" "$err" || fail "did not expect '$1' in:"$'\n'"$(cat "$out" "$err")"
}
equals() { # GOT EXPECTED
    [ "$1" = "$2" ] || fail "got '$1', expected '$2'"
}

run_cases() {
    local name code ran=0 failures=0
    set +e
    for name in $(compgen -A function test_); do
        [[ $name == *"${CASE-}"* ]] || continue
        mkdir "$work/$name"
        # Bash ignores -e inside a condition, so the subshell stands alone.
        (
            set -eE
            trap 'echo "line $LINENO: $BASH_COMMAND" >&2' ERR
            cd "$work/$name"
            "$name"
        ) >"$work/log" 2>&1
        code=$? ran=$((ran + 1))
        if [ $code = 0 ]; then
            echo "ok - ${name#test_}"
        else
            echo "not ok - ${name#test_}"
            sed 's/^/    /' "$work/log"
            failures=$((failures + 1))
        fi
    done
    [ $ran -gt 0 ] || fail 'no case ran'
    [ $failures = 0 ]
}
