#!/usr/bin/env bash
# Without --address, the servers start on a kernel that has no IPv6. They run in a network of their own, so that they open no port to others.
if [ "${1-}" != --inside ]; then
    unshare --map-root-user --net ip link set lo up 2>/dev/null || { echo 'no network namespace'; exit 77; }
    exec unshare --map-root-user --net "$0" --inside
fi
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
ip link set lo up
cc -o "$work/without-ipv6" "$root/tests/golden/no_ipv6/kernel.c" || exit 1
"$work/without-ipv6" true || skip 'no seccomp filters'

serves() { # PATH PORT COMMAND...
    "$work/without-ipv6" "$coalmine" "${@:3}" --port "$2" &
    trap 'kill $(jobs -p); wait' EXIT
    until curl -fs "http://127.0.0.1:$2$1"; do
        kill -0 $!
        sleep 0.1
    done
}

test_the_load_tester_starts() {
    serves /healthz 8081 loadtester
}

test_the_operator_starts() {
    serves /version 8082 cluster --write-kubeconfig kubeconfig --apply "$root/crds"
    serves /readyz 8083 operator --kubeconfig kubeconfig --metrics-server http://127.0.0.1:9
}

run_cases
