/* Finds out if a tick must come early (engine/hurry.h), and if a promotion is reverted. */
#include "adapters/operator/ask/perform.h"
#include "adapters/workload/undo.h"
#include "engine/facts.h"

static bool hurries(const struct op_tick *t)
{
    return spec_hurries(t->spec) && target_traits(t->spec->target_kind)->has_template;
}

static bool is_promoting(const struct rollout *r)
{
    return phase_facts[r->stored.phase] & (F_PROMOTING | F_FINALISING);
}

/* False if the target or its configs cannot be read. */
static bool read_version(struct op_tick *t, struct hurry_facts *f, bool is_copied)
{
    const struct status *stored = &t->job->rollout->stored;
    struct strbuf unused = STRBUF_INIT;
    char hash[WORKLOAD_HASH_SIZE];
    cJSON *configs = NULL;
    struct requests r;
    bool is_read;

    requests_init(t, &r);
    is_read = workload_revision(&r.workload, hash, &unused) == 0 &&
              (!t->spec->tracks_configs || workload_configs(&r.workload, &configs, &unused) == 0);
    strbuf_release(&unused);
    if (!is_read)
        return false;
    f->target = text_revision(hash);
    f->configs = t->spec->tracks_configs ? configs_revision(configs) : stored->configs;
    if (is_under_way(stored) && (f->target != stored->applied || f->configs != stored->configs) &&
        (is_copied ? earlier_version_is_back(t, f->target) : f->target == stored->promoted))
        f->is_revert = is_copied ? workload_had_configs(&r.workload, configs)
                                 : !workload_copies_differ(&r.workload, configs);
    json_free(configs);
    return true;
}

bool promotion_is_reverted(struct op_tick *t)
{
    struct hurry_facts f = {0};

    return hurries(t) && read_version(t, &f, true) && f.is_revert;
}

static bool push_is_urgent(struct op_tick *t, struct hurry_facts *f)
{
    const struct rollout *r = t->job->rollout;
    const struct queued_command *w = t->job->commands;

    if (f->target == r->stored.applied || f->target == r->stored.promoted)
        return false;
    return (w && w->is_deferred && w->command == COMMAND_PROMOTE) ||
           rollout_ran_lately(r, t->spec, f->target, f->configs) ||
           earlier_version_find(t, f->target, &f->configs) != 0;
}

void answer_turn_back(struct op_tick *t, struct answer *answer)
{
    struct hurry_facts f = {0};

    if (!answer->promoted || !hurries(t) || !read_version(t, &f, true))
        return;
    if (f.is_revert)
        answer->drift = DRIFT_TURNED_BACK;
    else if (is_promoting(t->job->rollout) && push_is_urgent(t, &f))
        answer->drift = DRIFT_URGENT_PUSH;
}

static void read_pods(struct op_tick *t, struct hurry_facts *f)
{
    static const uint8_t outcomes[] = {OUTCOME_OK, OUTCOME_RETRY, OUTCOME_FAILED};
    struct workload_readiness canary, primary = {0};
    struct requests r;

    requests_init(t, &r);
    shifting_of(t)->canary_ready(t, &canary);
    if (!t->spec->in_place)
        workload_ready(&r.workload, false, &primary);
    f->pods = (uint8_t)hurry_pods_of(t->spec, &(struct answer){
                                                  .outcome = outcomes[canary.state],
                                                  .no_pods = canary.no_pods,
                                                  .ready_pods = (uint8_t)canary.ready_pods,
                                                  .lack = (uint8_t)canary.lack,
                                                  .can_serve = canary.can_serve,
                                                  .recreates = canary.recreates,
                                              });
    f->primary_serves = primary.available > 0;
    strbuf_release(&canary.text);
    strbuf_release(&primary.text);
}

/* At rest, only a quick revert can be urgent. */
static bool may_be_urgent(const struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;

    return hurries(t) && t->job->loaded == t->uid && !t->op->o.dry_run && !t->refused &&
           !canary_is_deleted(t->canary) && !tick_is_orphan(t) &&
           (is_under_way(&r->stored) || r->release.versions[1].target != 0);
}

static void look(struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;
    struct hurry_facts f = {0};

    if (!read_version(t, &f, is_promoting(r)))
        return;
    f.stands_for_earlier = earlier_version_find(t, f.target, &f.configs) != 0;
    t->job->ask->configs_may_revert = f.target == r->stored.promoted;
    if (rollout_is_emergency(r, t->spec))
        read_pods(t, &f);
    hurry_see(&t->job->ask->hurry, t->spec, r, &f, op_now_ms(t->op));
}

void answer_hurry(struct op_tick *t, struct answer *answer)
{
    if (!rollout_is_emergency(t->job->rollout, t->spec) || !may_be_urgent(t))
        return;
    look(t);
    answer->too_soon = hurry_is_too_soon(&t->job->ask->hurry, op_now_ms(t->op));
}

void hurry_follow(struct op_tick *t)
{
    if (!may_be_urgent(t)) {
        t->job->ask->hurry = (struct hurry){0};
        return;
    }
    look(t);
    if (t->kind == TICK_COMMAND && rollout_is_emergency(t->job->rollout, t->spec))
        canary_grows_ahead(t, 0);
    strbuf_clear(&t->reads.failed);
}
