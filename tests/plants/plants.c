/*
 * Bugs planted in the operator (engine/plant.h), and the seeds of the swarm that find them.
 *
 *   plants [SEEDS [FIRST]]   search seeds 1 to SEEDS (10000) for each bug, from bug FIRST on
 *   plants --known [FIRST]   look first where each is known to be found, as make check does
 *
 * A bug counts as found when a life goes wrong with it, and right without. Run this in the
 * repository's root, because some of the lives are files of tests/swarm.
 */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/yaml/node.h"
#include "engine/plant.h"
#include "engine/spec.h"
#include "testbed/story/story.h"
#include "testbed/swarm/draw.h"
#include "testbed/swarm/swarm.h"
#include "testbed/swarm/troubles.h"

enum plant plant_now = PLANT_NONE;

static const char *const texts[PLANT_COUNT] = {
#define TEXT(id, text) [PLANT_##id] = text,
    PLANTS(TEXT)
#undef TEXT
};

/*
 * Where each is found quickly: in lives with one trouble, by a seed, or both. Any request more or less
 * moves the faults of a seed. Then all are searched, which is slow, so note the new one here.
 */
#define CRASHES "crashes" /* no trouble, but the lives of crash_breaks() */
#define STALLS "stalls"   /* the same */
#define FIRST_CANARY "first-canary"
static const struct known {
    const char *trouble;
    uint64_t seed;
    bool with_first_canary; /* it must be found with the Canary that `init` writes too */
    const char *life;       /* a file of tests/swarm, if few seeds or none find it */
} known[PLANT_COUNT] = {
    [PLANT_STATUS_BEFORE_ROUTES] = {.seed = 4},
    [PLANT_NO_FENCE] = {.seed = 34},
    [PLANT_NO_OWNER] = {.seed = 1},
    [PLANT_CONFLICT_IS_SUCCESS] = {.seed = 24},
    [PLANT_NO_VERSION] = {.seed = 1},
    [PLANT_PROMOTE_UNCHECKED] = {.trouble = "scaled-to-zero"},
    [PLANT_IGNORE_LOST_LEASE] = {.seed = 5},
    [PLANT_NO_SCALE_UP] = {.seed = 1},
    [PLANT_TIMEOUT_APPROVES] = {.seed = 22},
    [PLANT_COOKIES_AFTER_USE] = {.seed = 6},
    [PLANT_SCALE_BEFORE_ROUTE] = {.seed = 1},
    [PLANT_FORGET_END] = {.trouble = CRASHES, .seed = 127},
    [PLANT_WEIGHT_IS_TOO_HIGH] = {.seed = 4},
    [PLANT_FORGET_COMMAND] = {.seed = 6},
    [PLANT_ABORT_TOO_LATE] = {.trouble = "aborted-at-the-end", .seed = 50},
    [PLANT_ERROR_IS_ABSENCE] = {.seed = 634},
    [PLANT_WAIT_FOR_TARGET] = {.seed = 44},
    [PLANT_BELIEVE_SILENCE] = {.seed = 236},
    [PLANT_COUNT_UNREAD] = {.trouble = "unread-now-and-then"},
    [PLANT_EDIT_AT_ONCE] = {.trouble = "other-provider"},
    [PLANT_SELECT_AT_ONCE] = {.seed = 82},
    [PLANT_DROP_USED_COPIES] = {.seed = 22},
    [PLANT_KEEP_SCALER] = {.seed = 207},
    [PLANT_TRUST_THE_DOOMED] = {.seed = 218},
    [PLANT_PROMOTE_UNSEEN] = {.trouble = "promoted-as-seen"},
    [PLANT_ONE_COPY_FOR_ALL] = {.trouble = "shared-config"},
    [PLANT_PROMOTE_LOWERED] = {.trouble = "smaller-weight"},
    [PLANT_INHERIT_APPROVAL] = {.trouble = "verdicts", .seed = 19},
    [PLANT_KEEP_APPROVAL] = {.trouble = "repaired-in-time"},
    [PLANT_ADD_UNREAD_UP] = {.trouble = "unread-now-and-then", .seed = 36},
    [PLANT_PROMOTE_NEW_CONFIGS] = {.trouble = "config-during-a-hook"},
    [PLANT_IGNORE_FALLEN_PODS] = {.trouble = "pods-that-fall"},
    [PLANT_SWITCH_BEHIND_PODS] = {.trouble = "rollback-switch"},
    [PLANT_RETURN_AT_ONCE] = {.trouble = "production-sent-home", .seed = 66},
    [PLANT_INHERIT_DEADLINE] = {.trouble = "repaired-late"},
    [PLANT_FORGET_UNJUDGED] = {.trouble = "refused-part"},
    [PLANT_IGNORE_PRE_ROLLOUT] = {.trouble = "verdicts", .seed = 68, .with_first_canary = true},
    [PLANT_IGNORE_ROLLOUT_HOOK] = {.trouble = "verdicts", .seed = 25, .with_first_canary = true},
    [PLANT_IGNORE_ROLLOUT_GATE] = {.trouble = "verdicts", .seed = 13, .with_first_canary = true},
    [PLANT_IGNORE_TRAFFIC_GATE] = {.trouble = "verdicts", .with_first_canary = true},
    [PLANT_IGNORE_WINDOW] = {.trouble = "verdicts", .seed = 24, .with_first_canary = true},
    [PLANT_IGNORE_SECOND_METRIC] = {.trouble = "verdicts", .seed = 22},
    [PLANT_IGNORE_MAXIMUM] = {.trouble = "verdicts", .seed = 16},
    [PLANT_IGNORE_TEMPLATES] = {.trouble = "verdicts"},
    [PLANT_JUDGE_AT_ONCE] = {.trouble = "verdicts", .seed = 104},
    [PLANT_ROLL_BACK_EARLY] = {.trouble = "verdicts", .with_first_canary = true},
    [PLANT_ROLL_BACK_LATE] = {.trouble = "verdicts", .with_first_canary = true},
    [PLANT_NAN_PASSES] = {.trouble = "everyday"},
    [PLANT_EMPTY_PASSES] = {.trouble = "everyday"},
    [PLANT_EMPTY_FAILS] = {.trouble = "everyday"},
    [PLANT_REVERT_LEAVES_CONFIGS] = {.trouble = "everyday"},
    [PLANT_IGNORE_RAISED_BOUND] = {.trouble = "everyday"},
    [PLANT_HIDE_LOWERED_BOUND] = {.trouble = "everyday"},
    [PLANT_FORGET_TRIED_REPLICAS] = {.trouble = "everyday"},
    [PLANT_IGNORE_GROWN_LOAD] = {.trouble = "everyday"},
    [PLANT_STEP_FORGETS_FAILURES] = {.trouble = "verdicts", .seed = 74},
    [PLANT_PAUSE_USES_DEADLINE] = {.life = "commands/pause-is-longer-than-the-deadline"},
    [PLANT_INHERIT_HISTORY] = {.life = "second-deploys/fix-inherits-no-history"},
    [PLANT_INHERIT_FAILURES] = {.life = "second-deploys/fix-inherits-no-failed-checks"},
    [PLANT_SECRET_NOT_COPIED] = {.trouble = "everyday", .seed = 19},
    [PLANT_DEPLOY_ENDS_PAUSE] = {.trouble = "push-during-a-pause"},
    [PLANT_MISS_CRASH_LOOP] = {.trouble = "pods-that-fall", .seed = 132},
    [PLANT_NO_LEADER_FENCE] = {.trouble = STALLS, .seed = 76},
};

/* test_story_rules.c plays as many seeds of `verdicts` and `everyday`, so those must be enough. */
enum { TROUBLE_SEEDS = 500, CHECKED_SEEDS = 150 };

static uint64_t seeds_of(const char *trouble)
{
    const uint64_t set = troubles_find(trouble, strlen(trouble));

    return set & (TROUBLES_VERDICTS | TROUBLES_EVERYDAY) ? CHECKED_SEEDS : TROUBLE_SEEDS;
}

/* What went wrong, in one line. */
struct finding {
    char text[480];
};

/* The plan that a seed draws. */
static bool plan_breaks(struct swarm *from, uint64_t seed, struct finding *f)
{
    struct swarm_plan plan;
    struct story_result r;

    swarm_plan_draw(&plan, seed);
    if (swarm_live(from, &plan, NULL, NULL, &r) != 0)
        exit(4);
    snprintf(f->text, sizeof(f->text), "%s", r.wrongs[0].text);
    return r.wrong_count > 0;
}

/*
 * Run one calm release, whose operator dies right after this request. With `stalls`, the answer
 * comes so late instead that a second operator takes the Lease.
 */
static bool crash_breaks(struct swarm *from, uint64_t request, bool stalls, struct finding *f)
{
    struct swarm_plan plan;
    struct story_result r;

    swarm_plan_calm(&plan);
    plan.hooks = SWARM_HOOK(HOOK_POST_ROLLOUT);
    plan.faulty = 400000;
    plan.end_count = 1;
    plan.ends[0].request = (int64_t)request;
    plan.ends[0].end = stalls ? END_DEPOSED : END_AFTER;
    plan.operators = stalls ? 2 : 1;
    swarm_plan_add(&plan, 60000, ACT_RELEASE, 0);
    if (swarm_live(from, &plan, NULL, NULL, &r) != 0)
        exit(4);
    snprintf(f->text, sizeof(f->text), "%s", r.wrongs[0].text);
    return r.wrong_count > 0;
}

static bool goes_wrong(struct swarm *from, struct arena *arena, const char *text, size_t len,
                       struct finding *f)
{
    struct story_result r = {0};
    struct story story;
    struct diags diags;

    diags_init(&diags, arena);
    if (story_read(arena, &diags, "-", text, len, &story) != 0 ||
        story_play(from, &story, NULL, NULL, &r) != 0)
        exit(4);
    snprintf(f->text, sizeof(f->text), "%s", r.wrongs[0].text);
    diags_release(&diags);
    return r.wrong_count > 0;
}

/* And the story. Without troubles, it is that of the first Canary. */
static bool story_breaks(struct swarm *from, uint64_t seed, uint64_t troubles, struct finding *f)
{
    struct arena *arena = arena_new(0);
    struct strbuf text = STRBUF_INIT;
    bool wrong;

    (troubles ? story_draw : story_draw_first_canary)(seed, troubles, &text);
    wrong = goes_wrong(from, arena, strbuf_str(&text), text.len, f);
    strbuf_release(&text);
    arena_free(arena);
    return wrong;
}

/* `trouble`: NULL = plans, and stories with troubles of all kinds. */
static bool breaks(struct swarm *from, enum plant plant, uint64_t seed, const char *trouble,
                   struct finding *f)
{
    plant_now = plant;
    if (trouble && (strcmp(trouble, CRASHES) == 0 || strcmp(trouble, STALLS) == 0))
        return crash_breaks(from, seed, strcmp(trouble, STALLS) == 0, f);
    if (trouble && strcmp(trouble, FIRST_CANARY) == 0)
        return story_breaks(from, seed, 0, f);
    if (trouble)
        return story_breaks(from, seed, troubles_find(trouble, strlen(trouble)), f);
    return plan_breaks(from, seed, f) || story_breaks(from, seed, troubles_all(), f) ||
           story_breaks(from, seed, TROUBLES_VERDICTS, f) ||
           story_breaks(from, seed, TROUBLES_EVERYDAY, f);
}

static bool look_for(struct swarm *from, enum plant plant, const char *trouble, uint64_t first,
                     uint64_t last)
{
    struct finding f, without;

    for (uint64_t seed = first; seed <= last; seed++) {
        if (breaks(from, plant, seed, trouble, &f) &&
            !breaks(from, PLANT_NONE, seed, trouble, &without)) {
            printf("%2d  %-62s seed %5llu: %s\n", plant, texts[plant], (unsigned long long)seed,
                   f.text);
            return true;
        }
    }
    return false;
}

static bool life_breaks(struct swarm *from, enum plant plant, const char *name, struct finding *f)
{
    struct arena *arena = arena_new(0);
    const char *text;
    char path[200];
    size_t len;
    bool wrong;

    snprintf(path, sizeof(path), "tests/swarm/%s.yaml", name);
    if (arena == NULL || file_read(arena, path, 1U << 20, &text, &len) != 0) {
        fprintf(stderr, "plants: cannot read %s\n", path);
        exit(3);
    }
    plant_now = plant;
    wrong = goes_wrong(from, arena, text, len, f);
    arena_free(arena);
    return wrong;
}

static bool look_in_life(struct swarm *from, enum plant plant, const char *name)
{
    struct finding f, without;

    if (!life_breaks(from, plant, name, &f) || life_breaks(from, PLANT_NONE, name, &without))
        return false;
    printf("%2d  %-62s %s: %s\n", plant, texts[plant], name, f.text);
    return true;
}

static bool is_found(struct swarm *from, enum plant plant, bool by_known, uint64_t last)
{
    const struct known *k = &known[plant];
    bool found;

    if (k->life)
        found = look_in_life(from, plant, k->life);
    else if (by_known && k->trouble)
        found = (k->seed > 0 && look_for(from, plant, k->trouble, k->seed, k->seed)) ||
                look_for(from, plant, k->trouble, 1, seeds_of(k->trouble));
    else
        found = (by_known && look_for(from, plant, NULL, k->seed, k->seed)) ||
                look_for(from, plant, NULL, 1, last);
    if (found && k->with_first_canary)
        found = look_for(from, plant, FIRST_CANARY, 1, CHECKED_SEEDS);
    if (!found)
        printf("%2d  %-62s NOT FOUND\n", plant, texts[plant]);
    fflush(stdout);
    return found;
}

int main(int argc, char **argv)
{
    bool by_known = argc > 1 && strcmp(argv[1], "--known") == 0;
    long long last = argc > 1 && !by_known ? strtoll(argv[1], NULL, 10) : 10000;
    struct swarm *from = swarm_new();
    int first = argc > 2 ? (int)strtol(argv[2], NULL, 10) : PLANT_NONE + 1, found = 0;

    if (from == NULL || last < 1 || first <= PLANT_NONE || first >= PLANT_COUNT)
        return 2;
    for (int p = first; p < PLANT_COUNT; p++)
        found += is_found(from, (enum plant)p, by_known, (uint64_t)last);
    swarm_free(from);
    printf("%d of %d planted bugs found\n", found, PLANT_COUNT - first);
    return found == PLANT_COUNT - first ? EXIT_SUCCESS : EXIT_FAILURE;
}
