/* The predicate over a release's flags tells possible states from impossible ones. */
#include "engine/release_flags.h"
#include "tests/support/suite.h"

/* clang-format off */
static const struct flags {
    struct release_memory memory;
    enum phase possible, impossible;
} flags[] = {
    {{.way_back = BACK_TURNS, .primary_ahead = true},         PHASE_PROGRESSING, PHASE_PROMOTING},
    {{.way_back = BACK_LEAVES_CANARY, .primary_ahead = true}, PHASE_PROMOTING,   PHASE_PROGRESSING},
    {{.way_back = BACK_SERVES_AT_ONCE},                       PHASE_PROMOTING,   PHASE_FAILED},
    {{.return_waits = true},                                  PHASE_FINALISING,  PHASE_SUCCEEDED},
    {{.rolling_back = true},                                  PHASE_WAITING,     PHASE_PROMOTING},
    {{.promotion_due = true},                                 PHASE_PROGRESSING, PHASE_WAITING},
    {{.stale_pods = true},                                    PHASE_PROGRESSING, PHASE_FAILED},
    {{.aborted = true},                                       PHASE_FAILED,      PHASE_PROGRESSING},
    {{.primary_lost = true},                                  PHASE_FAILED,      PHASE_SUCCEEDED},
};
/* clang-format on */

static const char *conflict_in(enum phase phase, struct release_memory memory)
{
    return release_flags_conflict(&(struct status){.phase = (uint8_t)phase}, &memory);
}

START_TEST(a_flag_belongs_to_some_phases)
{
    ck_assert_pstr_eq(conflict_in(flags[_i].possible, flags[_i].memory), NULL);
    ck_assert_ptr_nonnull(conflict_in(flags[_i].impossible, flags[_i].memory));
}
END_TEST

START_TEST(a_turn_back_implies_a_primary_that_is_ahead)
{
    ck_assert_pstr_eq(
        conflict_in(PHASE_PROGRESSING, (struct release_memory){.way_back = BACK_TURNS}),
        "a turn back finds the primary ahead");
}
END_TEST

static const struct test tests[] = {
    GROUP("release flags", .timeout_s = 10),
    TEST_EACH(a_flag_belongs_to_some_phases, flags),
    TEST(a_turn_back_implies_a_primary_that_is_ahead),
};

int main(void)
{
    return suite_run("release_flags", tests, COUNT(tests));
}
