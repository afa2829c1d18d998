#!/bin/sh
# wait.sh NAMESPACE CANARY: wait for the outcome of the release that a pipeline has just applied. Exit 0: promoted; 1: rolled back, or not
# begun within SEEN (5m).
set -eu
wait_for() { kubectl -n "$1" wait "canary/$2" --for="condition=promoted$3" --timeout="$4"; }
# Until the operator has seen the release, the condition still describes the previous one.
wait_for "$1" "$2" =unknown "${SEEN:-5m}"
until wait_for "$1" "$2" =true 10s 2>/dev/null; do
    if [ "$(kubectl -n "$1" get canary "$2" -o 'jsonpath={.status.phase}')" = Failed ]; then
        kubectl -n "$1" get canary "$2" -o 'jsonpath={.status.conditions[0].message}{"\n"}'
        exit 1
    fi
done
