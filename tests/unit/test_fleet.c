/* Turns among many Canaries, held to a model that looks at all of them. */
#include <check.h>
#include <string.h>

#include "engine/fleet.h"
#include "engine/hash.h"
#include "engine/limits.h"
#include "tests/support/suite.h"

enum { MEMBERS = 200, SPACES = 7, LIMIT = 10 };
static struct fleet fleet;
static struct fleet_namespace spaces[SPACES];
static struct fleet_member members[MEMBERS];
static struct rollout rollouts[MEMBERS];

static struct {
    enum fleet_turn turn;
    ms_t place; /* reverts have a negative one */
} model[MEMBERS];

static void setup(void)
{
    memset(&fleet, 0, sizeof fleet);
    fleet.limit = LIMIT;
    for (uint32_t i = 0; i < SPACES; i++)
        spaces[i] = (struct fleet_namespace){.limit = i % 4};
    for (int i = 0; i < MEMBERS; i++) {
        rollouts[i].stored.phase = PHASE_SUCCEEDED;
        members[i] = (struct fleet_member){.rollout = &rollouts[i], .space = &spaces[i % SPACES]};
        fleet_add(&fleet, &members[i]);
        fleet_update(&fleet, &members[i]);
    }
}

static enum outcome ask_fleet(int i, enum fleet_question question, bool revert)
{
    char room[100];
    struct text why;

    text_init(&why, room, sizeof room);
    return fleet_answer(&fleet, &members[i],
                        &(struct ask){.index = (uint16_t)question, .flag = revert}, &why);
}

/* One change frees one turn at most. */
static void model_hands_out(void)
{
    uint32_t all = 0, held[SPACES] = {0};
    int best = -1;

    for (int i = 0; i < MEMBERS; i++) {
        all += model[i].turn == TURN_HELD;
        held[i % SPACES] += model[i].turn == TURN_HELD;
    }
    for (int i = 0; i < MEMBERS && all < LIMIT; i++) {
        uint32_t limit = spaces[i % SPACES].limit;

        if (model[i].turn == TURN_QUEUED && (limit == 0 || held[i % SPACES] < limit) &&
            (best < 0 || model[i].place < model[best].place))
            best = i;
    }
    if (best >= 0)
        model[best].turn = TURN_HELD;
}

START_TEST(turns_go_to_reverts_then_to_the_oldest_within_all_limits)
{
    for (ms_t now_ms = 1; now_ms < 20000; now_ms++) {
        uint32_t dice = fnv1a_32(FNV1A_32_INIT, (const char *)&now_ms, sizeof now_ms) >> 8;
        int i = (int)(dice % MEMBERS), wrong = 0;
        bool revert = dice % 23 == 0, starts = model[i].turn == TURN_NONE;

        rollouts[i].now_ms = now_ms;
        fleet_tick_begins(&members[i], TICK_ANALYSIS);
        if (!starts) /* it ends, or is called off while it waits */
            rollouts[i].stored.phase = PHASE_SUCCEEDED;
        else if (ask_fleet(i, QUESTION_TURN, revert) == OUTCOME_OK)
            rollouts[i].stored.phase = PHASE_PROGRESSING;
        else
            rollouts[i].stored.phase = PHASE_WAITING;
        fleet_update(&fleet, &members[i]);
        model[i].turn = starts ? TURN_QUEUED : TURN_NONE;
        model[i].place = revert ? now_ms - INT32_MAX : now_ms;
        model_hands_out();
        for (int k = 0; k < MEMBERS; k++)
            wrong += members[k].turn != model[k].turn;
        if (wrong > 0)
            ck_abort_msg("%d turns are wrong at %lld", wrong, (long long)now_ms);
    }
    ck_assert_uint_eq(fleet.turns, LIMIT);
}
END_TEST

START_TEST(a_group_that_is_too_large_starts_nothing)
{
    struct fleet_group group = {.name = "all"};

    for (int i = 0; i <= GROUP_MEMBERS_MAX; i++)
        fleet_set_group(&fleet, &members[i], &group);
    ck_assert_int_eq(ask_fleet(0, QUESTION_START, false), OUTCOME_RETRY);
    fleet_remove(&fleet, &members[50]);
    ck_assert_int_eq(ask_fleet(0, QUESTION_START, false), OUTCOME_OK);
}
END_TEST

static const uint8_t under_way[] = {PHASE_PROGRESSING, PHASE_PROMOTING, PHASE_FINALISING};

START_TEST(after_a_restart_a_release_under_way_holds_its_turn_before_its_first_tick)
{
    fleet = (struct fleet){.limit = 1};
    rollouts[1].stored.phase = under_way[_i];
    for (int i = 0; i < 2; i++) {
        members[i] = (struct fleet_member){.rollout = &rollouts[i], .space = &spaces[0]};
        fleet_add(&fleet, &members[i]);
    }
    for (int i = 0; i < 2; i++)
        fleet_update(&fleet, &members[i]);
    ck_assert_int_eq(members[1].turn, TURN_HELD);
    ck_assert_int_ne(ask_fleet(0, QUESTION_TURN, false), OUTCOME_OK);
}
END_TEST

static const struct {
    const char *text;
    int64_t of_shop; /* -1 = malformed */
} limits[] = {
    {"", 0},
    {"3", 3},
    {"2,shop=5", 5},
    {"shop=5, 2", 5},
    {"2,shop=0", 0},
    {"sho=1,shops=2", 0},
    {"shop", -1},
    {"shop=", -1},
    {"=1", -1},
    {"shop=1,x=-1", -1},
    {"4294967297", -1},
};

START_TEST(a_namespace_has_its_own_limit_or_the_common_one)
{
    uint32_t limit;
    bool valid = limit_of_namespace(&(struct rollout_limits){0, limits[_i].text}, "shop", &limit);

    ck_assert_int_eq(valid ? (int64_t)limit : -1, limits[_i].of_shop);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_namespace_has_its_own_limit_or_the_common_one, limits),
    GROUP("many", .setup = setup),
    TEST(turns_go_to_reverts_then_to_the_oldest_within_all_limits),
    TEST(a_group_that_is_too_large_starts_nothing),
    TEST_EACH(after_a_restart_a_release_under_way_holds_its_turn_before_its_first_tick, under_way),
};

int main(void)
{
    return suite_run("fleet", tests, COUNT(tests));
}
