# shellcheck shell=bash
# shellcheck disable=SC2034 # for the scripts that source this
# Sourced by the scripts of tests/node and tests/mesh, in the root of the checkout. `check` exports:
#   SUITE   the folder with `plays` and `gateways.sh`
#   NODE    the folder of this run: state, logs and results
cache=${XDG_CACHE_HOME:-$HOME/.cache}/coalmine/node
node_ip=10.200.0.1
name_of_suite=$(basename "${SUITE:-tests/node}")-check

skip() { echo "$name_of_suite: SKIPPED: $*"; exit 77; }
await() { # SECONDS COMMAND...
    local end=$((SECONDS + $1))
    shift
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $end ] || return 1
        sleep 1
    done
}
# A server that ends with the node. Linux shares the CPU by sessions, so on a busy machine each server needs its own.
start() { setsid "${@:2}" >"$NODE/$1.log" 2>&1 </dev/null & } # NAME COMMAND...
# Starts the node, inside `isolate`, and gives it Coalmine's images as install.md says.
start_node() {
    local file said
    export KUBECONFIG=$NODE/admin.kubeconfig KUBECACHEDIR=$NODE/kubectl HELM_CACHE_HOME=$NODE/helm
    tests/node/up >"$NODE/up.log" 2>&1 || skip "no node: $(tail -n 1 "$NODE/up.log")"
    for file in "$NODE"/images/coalmine-*.tar; do
        said=$(ctr -n k8s.io images import "$file" 2>&1) || { echo "FAILED to import $file: $said"; exit 1; }
    done
}

# The lines of the suite's table that are named, or else those of the usual run.
plays() { # [PLAY]...
    awk -v named=" $* " -v left_out="^${WAYS_LEFT_OUT:-$}" '
        !/^#/ && NF && $3 !~ left_out && (named == "  " ? $2 == "always" : named == " all " || index(named, " " $1 " "))' "$SUITE/plays"
}
# A tutorial installs Coalmine by itself, so it gets a node of its own. All other lines share one.
tutorials() { plays "$@" | awk '$3 == "tutorial" { print $1 }'; }
shared_plays() { plays "$@" | awk '$3 != "tutorial"'; }
