#!/usr/bin/env bash
# The engine reads and prints numbers with the C library, and must still give the same results in every locale.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

export LOCPATH=$work/locales
mkdir "$LOCPATH"
localedef -i de_DE -f ISO-8859-1 "$LOCPATH/de_DE" || skip "no sources of locales"
# Coalmine never calls setlocale, but one of its libraries could. This one does, and checks that it got the comma.
"${CC:-cc}" -shared -fPIC -x c -o "$work/comma.so" - <<'C' || exit 1
#include <locale.h>
#include <unistd.h>
__attribute__((constructor)) static void use_comma(void)
{
    if (!setlocale(LC_NUMERIC, "de_DE") || *localeconv()->decimal_point != ',')
        _exit(99);
}
C
with_setlocale() { ASAN_OPTIONS=${ASAN_OPTIONS-}:verify_asan_link_order=0 LD_PRELOAD=$work/comma.so "$@"; }

test_the_locale_of_the_environment_changes_no_result() {
    exits 0 "$coalmine" simulate --output json "$root"/scenarios/*.yaml
    mv "$out" expected
    exits 0 env LC_ALL=de_DE "$coalmine" simulate --output json "$root"/scenarios/*.yaml
    cmp expected "$out"
}

test_the_engine_reads_and_prints_a_point_after_setlocale() {
    cat >s.yaml <<'YAML'
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [10, 50]
    metrics: [{name: request-success-rate, thresholdRange: {min: 99.95}, interval: 1m}]
metrics: {request-success-rate: 99.94123456789}
expect: {phase: Failed}
YAML
    exits 0 with_setlocale "$coalmine" simulate s.yaml
    says '99.94% < min 99.95%'
}

test_the_engine_still_words_flaggers_events_after_setlocale() {
    exits 0 with_setlocale "${coalmine%/*}/conformance" "$root/tests/conformance/flagger-1.44.jsonl.gz"
}

run_cases
