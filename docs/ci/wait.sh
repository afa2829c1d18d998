#!/bin/sh
# wait.sh NAMESPACE CANARY: wait for the verdict on what a pipeline has just applied. It needs only kubectl.
# Exit 0: production runs it. Exit 1: it was rolled back or replaced, or cannot be released.
# If no release is under way, it waits SEEN (5m) for one to begin, because the status may still describe the deploy before.
set -eu
ns=$1 canary=$2
get() { kubectl -n "$ns" get "$1" -o "jsonpath=$2"; }
condition() { echo "{.status.conditions[?(@.type==\"$1\")].$2}"; }
images() { get "$1" '{.spec.template.spec.containers[*].image}' 2>/dev/null || true; }
end() { # EXIT TEXT
    echo "$2"
    exit "$1"
}

target=$(get "canary/$canary" '{.spec.targetRef.kind}/{.spec.targetRef.name}')
began=yes shown=
echo "waiting for a release of $ns/$canary to begin"
kubectl -n "$ns" wait "canary/$canary" --for=condition=promoted=unknown --timeout="${SEEN:-5m}" >/dev/null 2>&1 || began=no
wanted=$(images "$target")

while :; do
    # Flagger writes no condition InSync, so there the phase decides.
    state=$(get "canary/$canary" "$(condition InSync reason)/{.status.phase}") || state=unreadable
    case $state in
    Promoted/* | Reverted/* | /Succeeded | /Initialized) break ;;
    Rejected/* | /Failed) end 1 "$(get "canary/$canary" '{.status.conditions[0].message}')" ;;
    Invalid/* | Refused/* | Diverged/*) end 1 "$(get "canary/$canary" "$(condition InSync message)")" ;;
    esac
    began=yes
    now=$(get "canary/$canary" '{.status.phase}, weight {.status.canaryWeight}, failed checks {.status.failedChecks}') || now=$shown
    [ "$now" = "$shown" ] || echo "no verdict yet: $now"
    shown=$now
    sleep 2
done

[ "$(images "$target")" = "$wanted" ] || end 1 "$wanted was replaced or reverted before its verdict"
if [ $began = no ]; then
    runs=$(images "$target-primary")
    [ -z "$runs" ] || [ "$runs" = "$wanted" ] || end 1 "no release of $wanted has begun; is the operator running?"
    end 0 "nothing changed, or its release had ended: production runs the target's version"
fi
end 0 "promoted: production runs the target's version"
