#!/usr/bin/env bash
# An installation keeps the Service's endpoints, at whichever moment of a tick the primary gets ready.
# shellcheck source=../support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

life=$root/tests/swarm/installation/primary-gets-ready-during-a-tick.yaml

test_the_service_keeps_its_pods_with_any_start_time() {
    local ms
    for ms in $(seq 59840 2 59960); do sed "s/59896ms/${ms}ms/" "$life" >"$ms.yaml"; done
    exits 0 "$coalmine" swarm ./*.yaml
}
run_cases
