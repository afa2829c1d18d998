#!/usr/bin/env bash
# The commands of docs/design/playground.md, in real time: with Helm and with kubectl, each under our operator, and under Flagger
# where tests/cluster/build has built it. .ci/run runs this with Helm 3 and 4.
set -u
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
bin=${BIN:-${XDG_CACHE_HOME:-$HOME/.cache}/coalmine/cluster}
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
export PATH=$tools:$bin:$PATH TMPDIR=$dir KUBECACHEDIR=$dir/cache
command -v helm >/dev/null || { echo "no helm"; exit 77; }
ln -s "$PWD"/{charts,crds,docs} "$dir"
ln -s "$(realpath "${BUILD:-build}")" "$dir/build"
. tests/support/page.sh
cd "$dir" || exit 1
page=docs/design/playground.md

# shellcheck disable=SC2016 # this prints a script
commands() { # OPERATOR HEADING APP TEXT: the text shows that the primary has the second version
    echo 'trap "kill \$(jobs -p) 2>/dev/null || :" EXIT'
    if [ "$1" = flagger ]; then # the page offers it in the operator's place
        page_commands $page 'Start the parts yourself' | sed 's/^coalmine operator [^&]*/flagger -kubeconfig "$KUBECONFIG" -port 0 -metrics-server "$(kubectl config view -o jsonpath={..server})\/prometheus" /'
    else
        page_commands $page 'Start the parts yourself'
    fi
    if [ "$1" = flagger ]; then # it stores no last check, and `why` must say so
        page_commands $page "$2" | sed 's/^coalmine why .*/& 2>\&1 | grep "does not hold its last check"/'
    else
        page_commands $page "$2"
    fi
    echo "kubectl get deployment $3-primary -o json | jq -e '.spec.template | tostring | contains(\"$4\") and (contains(\"test/error-rate\") | not)'"
    echo "kubectl get events -o json | jq -e '[.items[].message] | any(test(\"$3.default advancement success rate .* < 99%\"))'"
    # Flagger sends its copy as protocol buffers, and no field may get lost.
    echo "kubectl get deployment $3 $3-primary -o json | jq -e '[.items[].spec.template.spec | del(.containers[] | .command, .env)] | .[0] == .[1]'"
    page_commands $page Stop
}
play() {
    commands "$@" >"$1-$3.sh"
    bash -e "$1-$3.sh" >"$1-$3.log" 2>&1 || { echo "FAILED - $1, $2:"; tail -n 15 "$1-$3.log"; return 1; }
    echo "ok - $1, $2: one release promoted and one caught in $SECONDS s"
}
pids=() failed=0
for operator in coalmine flagger; do
    [ $operator = coalmine ] || [ -x "$bin/flagger" ] || { echo "skipped - no Flagger in $bin"; continue; }
    play $operator 'With Helm 3 or 4' demo second & pids+=($!)
    play $operator 'With kubectl' shop shop:2 & pids+=($!)
done
for pid in "${pids[@]}"; do wait "$pid" || failed=1; done
exit $failed
