#!/usr/bin/env bash
# The same bytes from the usual build, and from gcc and clang at -O0 and -O3, twice each: every scenario's JSON report and what
# coalmine test says of it, one hash.
#   scripts/same.sh            takes $BUILD/coalmine, and builds the others below $BUILD/same
set -euo pipefail
cd "$(dirname "$0")/.."
build=${BUILD:-build}/same
mapfile -t scenarios < <(find scenarios -name '*.yaml' -not -path '*/manifests/*' | LC_ALL=C sort)
say() { # what one build says of all scenarios; a verb that fails is no answer
    export TZ=Pacific/Kiritimati LC_ALL=C.UTF-8
    "$1" simulate --output json "${scenarios[@]}"
    "$1" test --output json scenarios
}

first=
compare() { # PROGRAM NAME
    local round hash
    for round in 1 2; do
        hash=$(say "$1" | sha256sum)
        hash=${hash%% *}
        echo "$hash  $2, round $round, ${#scenarios[@]} scenarios"
        [ -n "$first" ] || first=$hash
        [ "$hash" = "$first" ] || { echo "the reports differ"; exit 1; }
    done
}

compare "${BUILD:-build}/coalmine" "the flags of make"
for compiler in $(printf '%s\n' "$(scripts/compiler)" clang-22 | uniq); do
    for level in -O0 -O3; do
        here=$build/$compiler$level
        # warnings are counted at the level that is shipped: others see less, or guess more
        make -s WERROR= BUILD="$here" CC="$compiler" OPT=$level "$here/coalmine"
        compare "$here/coalmine" "$compiler $level"
    done
done
echo "all the same"
