/*
 * Says in every phase that somebody has changed the primary. InSync can say so only at rest,
 * because deploy tools must go on waiting for the release that will repair it.
 */
#include <string.h>

#include "adapters/operator/keep/state.h"
#include "adapters/workload/difference.h"

/*
 * Has `kubectl rollout undo` given the primary a revision that is neither lastPromotedSpec nor
 * lastAppliedSpec? Around a promotion it may have either of those.
 */
static bool is_undone(struct op_tick *t, const struct workload_request *q)
{
    const struct rollout *r = t->job->rollout;

    return r->stored.phase != PHASE_PROMOTING && r->stored.phase != PHASE_FINALISING &&
           !r->release.memory.primary_ahead && !r->release.memory.promotion_due &&
           difference_in_version(q, r->stored.promoted, NULL).revision &&
           difference_in_version(q, r->stored.applied, NULL).revision &&
           !status_is_of_another_target(t);
}

void changed_primary_report(struct op_tick *t)
{
    struct strbuf images = STRBUF_INIT, message = STRBUF_INIT;
    struct object_reader world;
    struct workload_request q = request_of(t, &world);
    bool has_other_images;

    if (!deviates(&t->op->o, RELEASE_RECORD) || t->op->o.dry_run || t->spec->in_place ||
        !canary_is_installed(newest(t)) || t->job->keep->end != END_NONE || read_has_failed(t))
        return;
    q.object = newest(t);
    has_other_images = difference_in_images(&q, &images);
    if (has_other_images || is_undone(t, &q))
        strbuf_addf(&message, "%s-primary.%s was changed without a release, and runs %s",
                    t->spec->target_name, t->job->ns, strbuf_str(&images));
    if (!read_has_failed(t) &&
        strcmp(strbuf_str(&message), problem_message(t, PRIMARY_CHANGED_TYPE)) != 0) {
        const struct problem p = {.type = PRIMARY_CHANGED_TYPE,
                                  .status = "True",
                                  .reason = has_other_images ? "Images" : "Undone",
                                  .message = strbuf_str(&message)};

        if (problem_store(t, &p) == 0 && message.len > 0)
            tell_event_for(t, PRIMARY_CHANGED_TYPE, LEVEL_WARNING, "", p.message);
    }
    strbuf_clear(&t->reads.failed);
    strbuf_release(&message);
    strbuf_release(&images);
}
