#!/usr/bin/env bash
# Whom a load tester serves that has no key and no token. It runs in a network of its own, so that it opens no port to others.
if [ "${1-}" != --inside ]; then
    unshare --map-root-user --net ip link set lo up 2>/dev/null || { echo 'no network namespace'; exit 77; }
    exec unshare --map-root-user --net "$0" --inside
fi
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"
ip link set lo up

start() { # OPTION...
    "$coalmine" loadtester --port 8080 "$@" >log 2>&1 &
    trap 'kill $(jobs -p); wait' EXIT
    until_true grep -q 'listening on port' log
}
post() { # SOURCE PATH: prints the body and the status
    curl -s --interface "$1" -w '%{http_code}' "http://127.0.0.1:8080$2" \
        -d '{"name": "web", "namespace": "shop", "metadata": {"type": "bash", "cmd": "touch ran"}}'
}

test_by_default_it_acts_only_for_localhost() {
    start
    equals "$(post 127.0.0.3 /healthz)" OK200
    for path in / /gate/open /rollback/open; do
        exits 0 post 127.0.0.3 $path
        says 'start it with --key-file, --token or --address401'
    done
    [ ! -e ran ]
    equals "$(post 127.0.0.1 /)" 200
    [ -e ran ]
}

# The chart passes this for allowUnsigned.
test_with_an_empty_address_it_acts_for_anyone() {
    start --address=
    equals "$(post 127.0.0.3 /)" 200
    equals "$(post 127.0.0.3 /gate/open)" 202
}

test_it_does_not_start_with_a_wrong_key_file() {
    exits 3 "$coalmine" loadtester --key-file missing
    says 'missing: error: No such file'
    echo password >key
    exits 3 "$coalmine" loadtester --key-file key
    says "expected the token of a ServiceAccount's Secret"
}

run_cases
