/* The engine's contract: fencing, forking, people's commands, the finalizer. */
#include "tests/support/engine_world.h"
#include "tests/support/suite.h"

START_TEST(a_good_revision_is_promoted_step_by_step)
{
    to_first_step(&world);
    tick(&world);
    ck_assert_str_eq(world.log, "routes 60/40; ADV_W; save ; ");
    tick(&world);
    tick(&world);
    ck_assert_str_eq(world.log, "COPY; promote; save Promoting; ");
    tick(&world);
    ck_assert_str_eq(world.log, "TO_PRIMARY; routes 100/0; save Finalising; ");
    tick(&world);
    ck_assert_str_eq(world.log, "scale-zero; save Succeeded; DONE; alert; DONE; ");
    ck_assert_uint_eq(world.rollout.stored.promoted, 2);
}
END_TEST

START_TEST(late_and_repeated_answers_change_nothing)
{
    struct rollout before;
    struct answer a;

    memset(&a, 0, sizeof a);
    to_first_step(&world);
    engine_begin(&world.rollout, &world.spec, TICK_ANALYSIS, world.now, &world.step);
    a.id = world.step.ask.id;
    engine_answer(&world.rollout, &world.spec, &a, &world.step);
    before = world.rollout;
    engine_answer(&world.rollout, &world.spec, &a, &world.step); /* repeated */
    ck_assert_int_eq(world.step.ask.kind, ASK_NONE);
    ck_assert_mem_eq(&before, &world.rollout, sizeof before);
    a.id += 7; /* of a future or another life */
    engine_answer(&world.rollout, &world.spec, &a, &world.step);
    ck_assert_int_eq(world.step.ask.kind, ASK_NONE);
    ck_assert_mem_eq(&before, &world.rollout, sizeof before);
    tick(&world); /* and a tick begun anew goes its way */
    ck_assert_int_eq(world.canary, 40);
}
END_TEST

START_TEST(a_copy_of_the_state_is_a_fork_of_the_world)
{
    struct world other;

    to_first_step(&world);
    other = world;
    other.spec.analysis.metrics = &other.metric;
    other.value = 50;
    ticks(&other, 3);
    ticks(&world, 3);
    ck_assert_int_eq(phase_of(&other), PHASE_FAILED);
    ck_assert_int_eq(phase_of(&world), PHASE_PROMOTING);
}
END_TEST

START_TEST(a_pause_holds_until_it_is_resumed)
{
    to_first_step(&world);
    rollout_command(&world.rollout, COMMAND_PAUSE);
    tick(&world);
    ck_assert_str_eq(world.log, "PAUSED; save ; ");
    ticks(&world, 5);
    ck_assert_str_eq(world.log, "");
    ck_assert_int_eq(world.canary, 20);
    rollout_command(&world.rollout, COMMAND_RESUME);
    tick(&world);
    ck_assert_int_eq(world.canary, 40);
}
END_TEST

START_TEST(a_step_waits_for_its_pods_and_an_abort_does_not)
{
    to_first_step(&world);
    world.outcomes[ASK_CAPACITY] = OUTCOME_RETRY;
    tick(&world);
    ck_assert_str_eq(world.log, "capacity; RAW; ");
    ck_assert_int_eq(world.canary, 20);
    ck_assert_int_eq(world.rollout.release.waiting.what, FOR_MISSING_PODS);
    rollout_command(&world.rollout, COMMAND_ABORT);
    tick(&world);
    ck_assert_int_eq(world.canary, 0);
    ck_assert_int_eq(phase_of(&world), PHASE_FAILED);
}
END_TEST

START_TEST(an_abort_rolls_back_at_once)
{
    to_first_step(&world);
    rollout_command(&world.rollout, COMMAND_ABORT);
    tick(&world);
    ck_assert_str_eq(world.log,
                     "ABORTED; alert; ABORTED; routes 100/0; FAILED; scale-zero; save Failed; ");
    tick(&world);
    ck_assert_int_eq(phase_of(&world), PHASE_FAILED);
}
END_TEST

START_TEST(a_retry_starts_the_failed_revision_again)
{
    to_first_step(&world);
    rollout_command(&world.rollout, COMMAND_ABORT);
    ticks(&world, 4);
    ck_assert_int_eq(phase_of(&world), PHASE_FAILED);
    rollout_command(&world.rollout, COMMAND_RETRY);
    tick(&world);
    ck_assert_int_eq(phase_of(&world), PHASE_PROGRESSING);
    ticks(&world, 8);
    ck_assert_int_eq(phase_of(&world), PHASE_SUCCEEDED);
    ck_assert_uint_eq(world.rollout.stored.promoted, 2);
}
END_TEST

#define PROMOTED_NOW                                                                               \
    "PROMOTED_NOW; save ; COPY; promote; save Promoting; SERVES_AT_ONCE; routes 0/100; save ; "

START_TEST(a_person_may_promote_without_the_rest_of_the_analysis)
{
    to_first_step(&world);
    rollout_command(&world.rollout, COMMAND_PROMOTE);
    tick(&world);
    ck_assert_str_eq(world.log, PROMOTED_NOW);
    ticks(&world, 2);
    ck_assert_int_eq(phase_of(&world), PHASE_SUCCEEDED);
}
END_TEST

START_TEST(a_command_with_nothing_to_do_is_refused)
{
    tick(&world);
    rollout_command(&world.rollout, COMMAND_ABORT);
    tick(&world);
    ck_assert_str_eq(world.log, "COMMAND_REFUSED; ");
    ck_assert_int_eq(world.rollout.command, COMMAND_NONE);
}
END_TEST

static void command(struct world *w, enum command c)
{
    rollout_command(&w->rollout, c);
    tick_kind(w, TICK_COMMAND);
}

#define ROLLED_BACK "ABORTED; alert; ABORTED; routes 100/0; FAILED; scale-zero; save Failed; "

START_TEST(an_abort_waits_for_nothing)
{
    static const enum ask_kind troubles[] = {ASK_SERVICES, ASK_CANARY_READY, ASK_TARGET,
                                             ASK_ROUTES_GET};

    to_first_step(&world);
    world.outcomes[troubles[_i]] = OUTCOME_RETRY;
    command(&world, COMMAND_ABORT);
    ck_assert_str_eq(world.log, ROLLED_BACK);
    ck_assert_int_eq(world.rollout.command, COMMAND_NONE);
}
END_TEST

START_TEST(an_abort_that_is_cut_short_stays_asked_for)
{
    to_first_step(&world);
    world.outcomes[ASK_ROUTES_SET] = OUTCOME_RETRY;
    command(&world, COMMAND_ABORT);
    ck_assert_int_eq(world.rollout.command, COMMAND_ABORT);
    world.outcomes[ASK_ROUTES_SET] = OUTCOME_OK;
    tick(&world);
    ck_assert_str_eq(world.log, "routes 100/0; FAILED; scale-zero; save Failed; ");
    ck_assert_int_eq(world.rollout.command, COMMAND_NONE);
}
END_TEST

START_TEST(an_abort_does_not_give_the_traffic_to_a_primary_that_does_not_serve)
{
    to_first_step(&world);
    world.outcomes[ASK_PRIMARY_READY] = OUTCOME_RETRY;
    command(&world, COMMAND_ABORT);
    ck_assert_str_eq(world.log, "RAW; ");
    ck_assert_int_eq(world.canary, 20);
    world.outcomes[ASK_PRIMARY_READY] = OUTCOME_OK;
    command(&world, COMMAND_ABORT);
    ck_assert_str_eq(world.log, ROLLED_BACK);
}
END_TEST

START_TEST(an_abort_after_the_copy_was_made_comes_too_late)
{
    to_first_step(&world);
    world.promoted = true;
    command(&world, COMMAND_ABORT);
    ck_assert_str_eq(world.log, "COMMAND_REFUSED; save ; COPY; promote; save Promoting; ");
    ck_assert_int_eq(world.refusal, REFUSED_PROMOTED);
}
END_TEST

START_TEST(a_command_ends_a_pause)
{
    to_first_step(&world);
    command(&world, COMMAND_PAUSE);
    ck_assert_str_eq(world.log, "PAUSED; save ; ");
    command(&world, _i ? COMMAND_PROMOTE : COMMAND_ABORT);
    ck_assert_str_eq(world.log, _i ? PROMOTED_NOW : ROLLED_BACK);
    ck_assert_uint_eq(world.rollout.release.memory.paused, 0);
}
END_TEST

START_TEST(a_person_promotes_whatever_checks_and_gates_say)
{
    to_first_step(&world);
    world.rollout.stored.failed_checks = world.spec.analysis.threshold;
    world.hooks[0] = (struct hook_spec){.name = "back", .type = HOOK_ROLLBACK};
    world.spec.analysis.hooks = world.hooks;
    world.spec.analysis.hook_count = 1;
    command(&world, COMMAND_PROMOTE);
    ck_assert_str_eq(world.log, PROMOTED_NOW);
}
END_TEST

START_TEST(what_a_person_promotes_is_what_was_there)
{
    to_first_step(&world);
    world.target = 3;
    command(&world, COMMAND_PROMOTE);
    ck_assert_str_eq(world.log, "RESTART; routes 100/0; COMMAND_REFUSED; save Progressing; ");
    ck_assert_int_eq(world.refusal, REFUSED_CHANGED);
}
END_TEST

static const struct refused_case {
    enum command command;
    enum phase phase;
    bool paused, rolls_back;
    bool suspend;
    enum refusal why;
} refused_cases[] = {
    {COMMAND_PROMOTE, PHASE_PROMOTING, false, false, false, REFUSED_IN_PHASE},
    {COMMAND_ABORT, PHASE_PROMOTING, false, false, false, REFUSED_IN_PHASE},
    {COMMAND_ABORT, PHASE_FINALISING, false, false, false, REFUSED_IN_PHASE},
    {COMMAND_ABORT, PHASE_SUCCEEDED, false, false, false, REFUSED_IN_PHASE},
    {COMMAND_ABORT, PHASE_INITIALIZING, false, false, false, REFUSED_IN_PHASE},
    {COMMAND_RETRY, PHASE_PROGRESSING, false, false, false, REFUSED_IN_PHASE},
    {COMMAND_RETRY, PHASE_SUCCEEDED, false, false, false, REFUSED_IN_PHASE},
    {COMMAND_PAUSE, PHASE_PROGRESSING, true, false, false, REFUSED_PAUSED},
    {COMMAND_RESUME, PHASE_PROGRESSING, false, false, false, REFUSED_NOT_PAUSED},
    {COMMAND_PROMOTE, PHASE_SUCCEEDED, true, false, false, REFUSED_AT_REST},
    {COMMAND_RETRY, PHASE_SUCCEEDED, true, false, false, REFUSED_IN_PHASE},
    {COMMAND_ABORT, PHASE_PROGRESSING, false, false, true, REFUSED_SUSPENDED},
    {COMMAND_PROMOTE, PHASE_PROGRESSING, false, true, false, REFUSED_ROLLBACK},
    {COMMAND_PAUSE, PHASE_PROGRESSING, false, true, false, REFUSED_ROLLBACK},
};

START_TEST(a_command_that_cannot_be_obeyed_is_refused_and_says_why)
{
    const struct refused_case *c = &refused_cases[_i];

    to_first_step(&world);
    world.rollout.stored.phase = (uint8_t)c->phase;
    world.rollout.stored.promoted = world.rollout.stored.applied;
    world.rollout.release.memory.paused |= c->paused;
    world.rollout.release.memory.rolling_back |= c->rolls_back;
    world.spec.suspend = c->suspend;
    command(&world, c->command);
    ck_assert_str_eq(world.log, "COMMAND_REFUSED; ");
    ck_assert_int_eq(world.refusal, c->why);
    ck_assert_int_eq(world.rollout.command, COMMAND_NONE);
}
END_TEST

START_TEST(a_tick_for_a_command_does_not_move_the_analysis_on)
{
    to_first_step(&world);
    command(&world, COMMAND_PAUSE);
    command(&world, COMMAND_RESUME);
    ck_assert_str_eq(world.log, "RESUMED; save ; ");
    ck_assert_int_eq(world.canary, 20);
    tick(&world);
    ck_assert_int_eq(world.canary, 40);
}
END_TEST

START_TEST(what_was_given_up_is_no_verdict)
{
    static const enum ask_kind kinds[] = {ASK_HOOK, ASK_METRIC, ASK_ROUTES_SET, ASK_PROMOTE};

    world.hooks[0] = (struct hook_spec){.name = "load", .type = HOOK_ROLLOUT};
    world.spec.analysis.hooks = world.hooks;
    world.spec.analysis.hook_count = 1;
    to_first_step(&world);
    ticks(&world, _i == 3 ? 2 : 0);
    *(_i == 0 ? &world.hook_outcome : &world.outcomes[kinds[_i]]) = OUTCOME_GIVEN_UP;
    tick(&world);
    ck_assert_str_eq(world.log, _i == 3 ? "COPY; promote; " : _i == 2 ? "routes 60/40; " : "");
    ck_assert_int_eq(world.rollout.stored.failed_checks, 0);
    ck_assert_int_eq(phase_of(&world), PHASE_PROGRESSING);
}
END_TEST

START_TEST(an_end_is_told_although_its_hook_was_given_up)
{
    world.hooks[0] = (struct hook_spec){.name = "bye", .type = HOOK_POST_ROLLOUT};
    world.spec.analysis.hooks = world.hooks;
    world.spec.analysis.hook_count = 1;
    world.hook_outcome = OUTCOME_GIVEN_UP;
    to_first_step(&world);
    ticks(&world, 5);
    ck_assert_str_eq(world.log, "scale-zero; save Succeeded; POST_FAIL; DONE; alert; DONE; ");
}
END_TEST

START_TEST(the_finalizer_brings_the_target_back_before_the_routes)
{
    to_first_step(&world);
    world.spec.revert_on_deletion = true;
    tick_kind(&world, TICK_FINALIZE);
    ck_assert_str_eq(world.log, "TERMINATING; save Terminating; revert-target; revert-router; "
                                "TERMINATED; finalizer-remove; ");
}
END_TEST

START_TEST(the_finalizer_waits_for_the_target_as_long_as_the_interval_allows)
{
    static const struct {
        ms_t interval_ms;
        const char *log;
    } cases[] = {
        {10000, "revert-target; canary-ready; "},
        {12000, "revert-target; canary-ready; canary-ready; "},
        {60000, "revert-target; canary-ready; canary-ready; canary-ready; "},
    };

    to_first_step(&world);
    tick_kind(&world, TICK_FINALIZE);
    world.spec.analysis.interval_ms = cases[_i].interval_ms;
    world.outcomes[ASK_CANARY_READY] = OUTCOME_RETRY;
    tick_kind(&world, TICK_FINALIZE);
    ck_assert_str_eq(world.log, cases[_i].log);
}
END_TEST

START_TEST(session_cookies_are_stored_before_the_routes_use_them)
{
    world.spec.analysis.has_session_affinity = true;
    to_first_step(&world);
    tick(&world);
    ck_assert_str_eq(world.log, "cookies; routes 60/40; ADV_W; save ; ");
    world.outcomes[ASK_COOKIES] = OUTCOME_RETRY;
    tick(&world); /* not stored: the traffic stays where it is */
    ck_assert_str_eq(world.log, "cookies; RAW; ");
    ck_assert_int_eq(world.canary, 40);
    world.outcomes[ASK_COOKIES] = OUTCOME_OK;
    world.spec.deviations = PROFILE_FLAGGER_1_44;
    tick(&world);
    ck_assert_str_eq(world.log, "routes 40/60; save ; ADV_W; ");
}
END_TEST

START_TEST(what_cannot_be_stored_is_said_as_flagger_says_it)
{
    world.spec.deviations = PROFILE_FLAGGER_1_44;
    world.outcomes[ASK_SAVE] = OUTCOME_RETRY;
    tick(&world);
    ck_assert_str_eq(world.log, "PROV_OK; scale-zero; save Initialized; RAW; ");
    ck_assert_int_eq(world.raw_phase, PHASE_INITIALIZED);
    world.outcomes[ASK_SAVE] = OUTCOME_OK;
    world.hooks[0].name = "gate";
    world.hooks[0].type = HOOK_CONFIRM_PROMOTION;
    world.spec.analysis.hook_count = 1;
    world.hook_outcome = OUTCOME_RETRY;
    to_first_step(&world);
    ticks(&world, 3);
    ck_assert_int_eq(phase_of(&world), PHASE_WAITING_PROMOTION);
    world.outcomes[ASK_SAVE] = OUTCOME_RETRY;
    tick(&world);
    ck_assert_str_eq(world.log, "save ; RAW; ");
}
END_TEST

START_TEST(time_that_goes_back_is_no_time)
{
    to_first_step(&world);
    engine_begin(&world.rollout, &world.spec, TICK_ANALYSIS, 5, &world.step);
    ck_assert_int_eq(world.rollout.now_ms, world.now);
}
END_TEST

START_TEST(any_answer_to_any_ask_leads_somewhere)
{
    for (unsigned kind = ASK_LOAD; kind < ASK_KIND_COUNT; kind++) {
        setup();
        world.hooks[0].name = "gate";
        world.hooks[0].type = HOOK_CONFIRM_PROMOTION;
        world.spec.analysis.hook_count = 1;
        world.spec.has_autoscaler = world.spec.tracks_configs = true;
        world.spec.deviations = _i & 4 ? PROFILE_DEFAULT : PROFILE_FLAGGER_1_44;
        world.outcomes[kind] = (uint8_t)(_i % 4 == 3 ? 250 : _i % 4);
        world.hook_outcome = (uint8_t)(kind == ASK_HOOK ? _i : OUTCOME_OK);
        ticks(&world, 2);
        world.target = 2;
        ticks(&world, 12);
        tick_kind(&world, TICK_FINALIZE);
        ck_assert_uint_lt((unsigned)phase_of(&world), PHASE_COUNT);
        ck_assert_int_eq(world.primary + world.canary, 100);
    }
}
END_TEST

/* Flagger with this one difference. */
static struct deviations only(enum deviation d)
{
    return deviations_with(PROFILE_FLAGGER_1_44, d);
}

START_TEST(each_deviation_of_step_weights_stands_alone)
{
    /* At 10 %, which is not in the list any more: (a) Flagger and growing steps alone go to 100,
     * (b) the next greater element is asked for by its own name. */
    static const int32_t edited[] = {5, 25, 50};
    static const int32_t uneven[] = {10, 50, 20, 80};
    const struct {
        struct deviations deviations;
        const int32_t *list;
        uint32_t count;
        int32_t from, step;
    } cases[] = {
        {PROFILE_FLAGGER_1_44, edited, 3, 10, 90},
        {only(DEV_INCREASING_STEPS), edited, 3, 10, 90},
        {only(DEV_NEXT_GREATER_STEP), edited, 3, 10, 15},
        {PROFILE_DEFAULT, edited, 3, 10, 15},
        {only(DEV_INCREASING_STEPS), edited, 3, 0, 5},
        {only(DEV_INCREASING_STEPS), edited, 3, 25, 25},
        {PROFILE_FLAGGER_1_44, uneven, 4, 50, -30},
        {only(DEV_INCREASING_STEPS), uneven, 4, 50, 30},
        {only(DEV_INCREASING_STEPS), uneven, 4, 20, 80},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        world.spec.deviations = cases[i].deviations;
        world.spec.analysis.step_weight = 0;
        world.spec.analysis.step_weights = cases[i].list;
        world.spec.analysis.step_weight_count = cases[i].count;
        ck_assert_msg(spec_next_step(&world.spec, cases[i].from) == cases[i].step, "case %zu: %d",
                      i, spec_next_step(&world.spec, cases[i].from));
    }
}
END_TEST

/* Installed, version 2 promoted to a primary that does not come up, then back to version 1. */
static void to_reverted_after_failed_promotion(struct world *w, struct deviations deviations)
{
    w->spec.deviations = deviations;
    to_first_step(w);
    ticks(w, 3);
    ck_assert_int_eq(phase_of(w), PHASE_PROMOTING);
    w->outcomes[ASK_PRIMARY_READY] = OUTCOME_FAILED;
    ticks(w, 2);
    ck_assert_int_eq(phase_of(w), PHASE_FAILED);
    ck_assert_int_eq(w->canary, 100);
    w->outcomes[ASK_PRIMARY_READY] = OUTCOME_OK;
    w->target = 1;
    tick(w);
}

START_TEST(a_revert_after_a_failed_promotion_needs_no_other_deviation)
{
    to_reverted_after_failed_promotion(&world, PROFILE_FLAGGER_1_44);
    ck_assert_int_eq(phase_of(&world), PHASE_FAILED);
    setup();
    to_reverted_after_failed_promotion(&world, only(DEV_REVERT_AFTER_FAILED_PROMOTION));
    ck_assert_int_eq(phase_of(&world), PHASE_PROGRESSING);
    ck_assert_uint_eq(world.rollout.stored.applied, 1);
}
END_TEST

/* A process dies after the routes were written: the next one knows only what is stored. */
static void next_process(struct world *w)
{
    struct status stored = w->rollout.stored;

    rollout_init(&w->rollout);
    rollout_load(&w->rollout, &stored, (struct release_memory){0});
}

static bool logs(const struct world *w, const char *event)
{
    return strncmp(w->log, event, strlen(event)) == 0;
}

START_TEST(a_step_that_landed_untold_is_told_by_the_next_process)
{
    to_first_step(&world);
    world.primary = 60; /* the write landed; nothing was stored or told */
    world.canary = 40;
    next_process(&world);
    tick(&world);
    ck_assert_str_eq(world.log, "ADV_W; routes 40/60; ADV_W; save ; ");
    next_process(&world);
    tick(&world);
    ck_assert(!logs(&world, "ADV_W; "));
    setup();
    world.spec.deviations = deviations_without(PROFILE_DEFAULT, DEV_TELL_FIRST);
    to_first_step(&world);
    world.primary = 60;
    world.canary = 40;
    next_process(&world);
    tick(&world);
    ck_assert_str_eq(world.log, "routes 40/60; save ; ADV_W; ");
}
END_TEST

/* Whatever cannot be read: the tick ends, and no more is done or stored in it. */
START_TEST(what_cannot_be_read_ends_the_tick)
{
    static const enum ask_kind reads[] = {ASK_TARGET, ASK_PRIMARY_READY, ASK_CANARY_READY,
                                          ASK_ROUTES_GET, ASK_METRIC};
    struct status before;

    to_first_step(&world);
    before = world.rollout.stored;
    world.outcomes[reads[_i]] = OUTCOME_UNREAD;
    tick(&world);
    ck_assert_str_eq(world.log, "RAW; ");
    ck_assert_int_eq(world.rollout.stored.failed_checks, before.failed_checks);
    world.outcomes[reads[_i]] = OUTCOME_OK;
    tick(&world);
    ck_assert_str_eq(world.log, "routes 60/40; ADV_W; save ; ");
}
END_TEST

/* 0: until the deadline of three minutes, by the fourth check; 1: the Canary's own budget. */
START_TEST(metrics_that_cannot_be_read_hold_a_release_for_a_time)
{
    struct world *w = &world;
    struct status stored;

    w->spec.progress_deadline_s = 180;
    w->spec.analysis.unread_checks = _i == 0 ? 0 : 4;
    to_first_step(w);
    w->outcomes[ASK_METRIC] = OUTCOME_FAILED;
    tick(w);
    ck_assert_str_eq(w->log, "M_PROM_ERR; M_HELD; save ; ");
    tick(w);
    ck_assert_str_eq(w->log, "M_PROM_ERR; save ; ");
    ck_assert_int_eq(w->rollout.stored.failed_checks, 0);
    w->outcomes[ASK_METRIC] = OUTCOME_OK; /* once they are read, the time begins anew */
    tick(w);
    ck_assert_int_eq(w->canary, 40);
    w->outcomes[ASK_METRIC] = OUTCOME_FAILED;
    ticks(w, 2);
    stored = w->rollout.stored;
    rollout_load(&w->rollout, &stored, w->rollout.release.memory); /* another process */
    tick(w);
    ck_assert_str_eq(w->log, "M_PROM_ERR; save ; ");
    tick(w);
    ck_assert_str_eq(w->log, "M_PROM_ERR; RB_UNREAD; alert; UNREAD; routes 100/0; FAILED; "
                             "scale-zero; save Failed; ");
}
END_TEST

/* What failed before goes on counting, and nothing of the hold outlives the release. */
START_TEST(a_hold_leaves_failed_checks_as_they_are)
{
    struct world *w = &world;

    w->spec.progress_deadline_s = 600;
    to_first_step(w);
    w->value = 50;
    tick(w);
    w->outcomes[ASK_METRIC] = OUTCOME_FAILED;
    ticks(w, 3);
    ck_assert_int_eq(w->rollout.stored.failed_checks, 1);
    w->outcomes[ASK_METRIC] = OUTCOME_OK;
    ticks(w, 2);
    ck_assert_int_eq(phase_of(w), PHASE_FAILED);
    ck_assert(release_memory_equal(&w->rollout.release.memory, &(struct release_memory){0}));
}
END_TEST

START_TEST(a_step_whose_answer_was_lost_is_told_by_the_next_tick)
{
    to_first_step(&world);
    world.outcomes[ASK_ROUTES_SET] = OUTCOME_RETRY;
    tick(&world);
    ck_assert_str_eq(world.log, "routes 60/40; RAW; ");
    world.outcomes[ASK_ROUTES_SET] = OUTCOME_OK;
    world.primary = 60;
    world.canary = 40;
    tick(&world);
    ck_assert_str_eq(world.log, "ADV_W; routes 40/60; ADV_W; save ; ");
}
END_TEST

static void to_promotion(struct world *w, int32_t step_weight)
{
    w->spec.analysis.step_weight_promotion = step_weight;
    to_first_step(w);
    ticks(w, 3);
    ck_assert_int_eq(phase_of(w), PHASE_PROMOTING);
}

START_TEST(a_step_back_to_the_primary_is_told_by_the_next_process)
{
    to_promotion(&world, 30);
    world.primary = 70;
    world.canary = 30;
    next_process(&world);
    tick(&world);
    ck_assert_str_eq(world.log, "ADV_PW; routes 100/0; ADV_PW; save Finalising; ");
}
END_TEST

START_TEST(a_promotion_without_any_weight_left_gives_it_to_the_primary)
{
    to_promotion(&world, 10);
    world.primary = world.canary = 0; /* some routers report this when their route is not there */
    tick(&world);
    ck_assert_str_eq(world.log, "routes 100/0; ADV_PW; save Finalising; ");
    tick(&world);
    ck_assert_int_eq(phase_of(&world), PHASE_SUCCEEDED);
    ck_assert_int_eq(world.primary, 100);
}
END_TEST

/* Nanoseconds of 18 years are more than a double holds; Go counts them in an integer. */
START_TEST(long_durations_are_printed_to_the_nanosecond)
{
    static const struct {
        double ms;
        const char *text;
    } cases[] = {
        {500, "500ms"},
        {-1500, "-1.5s"},
        {61250, "1m1.25s"},
        {576460752304, "160127h59m12.304s"},
        {9223372036854, "2562047h47m16.854s"},
        {-9223372036854, "-2562047h47m16.854s"},
        {9.3e12, "0s"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct note n = {.kind = NOTE_EVENT, .id = EVENT_M_DUR_HIGH, .x = cases[i].ms};
        char text[128], want[128];
        struct text t;

        text_init(&t, text, sizeof text);
        render_message(&t, &world.spec, &n);
        snprintf(want, sizeof want, "Halt podinfo.test advancement request duration %s > 0s",
                 cases[i].text);
        ck_assert_str_eq(text, want);
    }
}
END_TEST

START_TEST(a_live_rollout_is_below_one_kibibyte)
{
    ck_assert_uint_lt(sizeof(struct rollout), 1024);
}
END_TEST

static const struct test tests[] = {
    GROUP("engine", .setup = setup),
    TEST(a_good_revision_is_promoted_step_by_step),
    TEST(late_and_repeated_answers_change_nothing),
    TEST(a_copy_of_the_state_is_a_fork_of_the_world),
    TEST(a_pause_holds_until_it_is_resumed),
    TEST(a_step_waits_for_its_pods_and_an_abort_does_not),
    TEST(an_abort_rolls_back_at_once),
    TEST(a_retry_starts_the_failed_revision_again),
    TEST(a_person_may_promote_without_the_rest_of_the_analysis),
    TEST(a_command_with_nothing_to_do_is_refused),
    TEST_TIMES(an_abort_waits_for_nothing, 4),
    TEST(an_abort_that_is_cut_short_stays_asked_for),
    TEST(an_abort_does_not_give_the_traffic_to_a_primary_that_does_not_serve),
    TEST(an_abort_after_the_copy_was_made_comes_too_late),
    TEST_TIMES(a_command_ends_a_pause, 2),
    TEST(a_person_promotes_whatever_checks_and_gates_say),
    TEST(what_a_person_promotes_is_what_was_there),
    TEST_EACH(a_command_that_cannot_be_obeyed_is_refused_and_says_why, refused_cases),
    TEST(a_tick_for_a_command_does_not_move_the_analysis_on),
    TEST_TIMES(what_was_given_up_is_no_verdict, 4),
    TEST(an_end_is_told_although_its_hook_was_given_up),
    TEST(the_finalizer_brings_the_target_back_before_the_routes),
    TEST_TIMES(the_finalizer_waits_for_the_target_as_long_as_the_interval_allows, 3),
    TEST(session_cookies_are_stored_before_the_routes_use_them),
    TEST(what_cannot_be_stored_is_said_as_flagger_says_it),
    TEST(time_that_goes_back_is_no_time),
    TEST_TIMES(any_answer_to_any_ask_leads_somewhere, 8),
    TEST(each_deviation_of_step_weights_stands_alone),
    TEST(a_revert_after_a_failed_promotion_needs_no_other_deviation),
    TEST(a_promotion_without_any_weight_left_gives_it_to_the_primary),
    TEST_TIMES(what_cannot_be_read_ends_the_tick, 5),
    TEST_TIMES(metrics_that_cannot_be_read_hold_a_release_for_a_time, 2),
    TEST(a_hold_leaves_failed_checks_as_they_are),
    TEST(a_step_that_landed_untold_is_told_by_the_next_process),
    TEST(a_step_whose_answer_was_lost_is_told_by_the_next_tick),
    TEST(a_step_back_to_the_primary_is_told_by_the_next_process),
    TEST(long_durations_are_printed_to_the_nanosecond),
    TEST(a_live_rollout_is_below_one_kibibyte),
};

int main(void)
{
    return suite_run("engine", tests, COUNT(tests));
}
