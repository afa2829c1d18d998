#!/usr/bin/env bash
# Every ```sh block of the documentation runs, or says why not (blocks.pl). Each page has a folder of its own, with the files, cluster and
# servers that its reader would have (reader/). Pages that need kubectl and helm are skipped without them.
#   shell.sh [PAGE...]
set -u
here=$(cd "$(dirname "$0")" && pwd)
ROOT=$(realpath "$here/../..") BUILD=$(realpath "${BUILD:-build}") work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
pages=("$@")
# shellcheck disable=SC2016
[ $# -gt 0 ] || mapfile -t pages < <(perl -le 'require "./tests/docs/pages.pl"; print for grep { slurp($_) =~ /^ *```(sh|bash|shell)$/m } pages()')
[ $# -gt 0 ] || [ -z "${HELM-}" ] || mapfile -t pages < <(grep -il helm "${pages[@]}") # another Helm changes only these
[ ${#pages[@]} -gt 0 ] || { echo "no page with commands"; exit 1; }
TOOLS=${TOOLS-$("$ROOT/tests/cluster/tools" 2>/dev/null)} && PATH=$TOOLS command -v helm >/dev/null || TOOLS=

play() { # PAGE: prints one line, and more if it fails
    local dir=$work/${1//\//_}
    mkdir "$dir"
    "$here/blocks.pl" "$1" >"$dir.sh" || { echo "FAILED - $(cat "$dir.sh")"; return; }
    [ -s "$dir.sh" ] || { echo "ok - $1: nothing to run here"; return; }
    # An empty environment keeps the commands away from the kubeconfig, tokens and proxies of whoever runs the test.
    (cd "$dir" && env -i PATH="$PATH" LC_ALL=C.UTF-8 ROOT="$ROOT" BUILD="$BUILD" TOOLS="$TOOLS" \
        ASAN_OPTIONS="${ASAN_OPTIONS-}" UBSAN_OPTIONS="${UBSAN_OPTIONS-}" \
        timeout $((300 * ${CK_TIMEOUT_MULTIPLIER:-1})) bash "$here/reader/follow" "$1" "$dir.sh") >"$dir.log" 2>&1 </dev/null
    case $? in
    0) echo "ok - $1" ;;
    77) echo "skipped - $1: $(tail -n 1 "$dir.log")" ;;
    *) printf 'FAILED - %s\n%s\n' "$1" "$(tail -n 12 "$dir.log" | cut -c1-300 | sed 's/^/    /')" ;;
    esac
}
for page in "${pages[@]}"; do # several at once, because most of the time is spent waiting for pods
    [ "$(jobs -pr | wc -l)" -lt 4 ] || wait -n
    play "$page" >>"$work/results" &
done
wait
cat "$work/results"
! grep -q '^FAILED' "$work/results" || exit 1
skipped=$(grep -c '^skipped' "$work/results") || exit 0
echo "$skipped of ${#pages[@]} pages need kubectl and helm; the others pass"
exit 77
