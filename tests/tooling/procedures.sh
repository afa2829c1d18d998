#!/usr/bin/env bash
# scripts/procedures.pl finds locals that are used after an ask.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

check_procedure() { # LOCALS STATEMENT: the statement comes before an ask, and x is used after it
    mkdir -p engine/tick
    cp "$root/engine/rollout.h" engine
    cat >engine/tick/tick.c <<EOF
flow_t run_tick(struct tick *t)
{
    $1

    RESUMABLE(t) {
        $2
        ASK(ASK_SAVE);
        use(x);
    }
}
EOF
    "$root/scripts/procedures.pl" >"$out" 2>"$err"
}

test_a_local_that_may_change_is_refused() {
    local locals
    for locals in 'const bool x = t->r->canary > 0;' 'const bool x = has(t, F_FAILED);' 'const struct answer *x = t->a;' \
        'struct rollout *r = t->r; const int w = r->canary, x = least(1, w);'; do
        ! check_procedure "$locals" '' || fail "accepted: $locals"
        says 'uses x after an ask, where it is computed again'
    done
}

test_a_local_that_is_set_before_the_ask_is_refused() {
    ! check_procedure 'int x = 0;' 'x = 1;' || fail 'accepted an assignment'
    says 'uses x after an ask, where it is computed again'
    ! check_procedure '' 'const int x = 1;' || fail 'accepted a local inside RESUMABLE'
    says 'uses x after an ask, where its value is lost'
}

test_the_spec_and_pointers_into_the_rollout_are_accepted() {
    check_procedure 'const bool x = deviates(t->s, WAY_BACK);' '' || fail "$(cat "$out")"
    check_procedure 'struct status *x = &t->r->status;' '' || fail "$(cat "$out")"
}

run_cases
