/*
 * Names the edits that start no release and that production has not got, in the condition Scaled
 * and in one Event (docs/reference/takeover.md#edits-that-wait).
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/workload/difference.h"

static void describe(const struct op_tick *t, const struct settings_difference *d,
                     struct strbuf *out)
{
    if (json_is_empty(d->edits))
        return;
    for (const cJSON *edit = d->edits->child; edit != NULL; edit = edit->next)
        strbuf_addf(out, "%s%s", edit->valuestring, edit->next ? " and " : "");
    strbuf_addf(out, " will reach %s-primary.%s with the next promotion", t->spec->target_name,
                t->job->ns);
    if (d->most > 0)
        strbuf_addf(out, "; until then it has %lld to %lld pods", (long long)d->least,
                    (long long)d->most);
    if (t->spec->suspend)
        strbuf_adds(out, ". Remove spec.suspend first; a raised bound then arrives at once");
    else if (t->job->rollout->release.memory.paused)
        strbuf_adds(out, ". Run coalmine resume first");
    if (!is_under_way(&t->job->rollout->stored))
        strbuf_adds(out, ". To start a release, change the pod template");
    if (d->replicas > 0)
        strbuf_addf(out,
                    ". To scale without a release, give the Canary the annotation "
                    "coalmine.dev/replicas: \"%lld\"",
                    (long long)d->replicas);
}

static bool has_untold_edit(const struct settings_difference *d, const char *told)
{
    for (const cJSON *edit = d->edits->child; edit != NULL; edit = edit->next) {
        const char *found = strstr(told, edit->valuestring);

        if (found == NULL || found[strlen(edit->valuestring)] != ' ')
            return true;
    }
    return false;
}

static void report(struct op_tick *t, const struct settings_difference *d)
{
    const char *told = problem_message(t, SCALED_TYPE);
    const char *reason = d->lower_bounds == json_count(d->edits) ? "LowerBoundWaits" : "EditWaits";
    const bool is_news = has_untold_edit(d, told);
    struct strbuf message = STRBUF_INIT;

    describe(t, d, &message);
    if (strcmp(strbuf_str(&message), told) != 0) {
        if (problem_keep(t, SCALED_TYPE, reason, strbuf_str(&message)) != 0)
            t->needs_tick = true;
        else if (is_news)
            tell_event_for(t, "Replicas", LEVEL_NORMAL, "", strbuf_str(&message));
    }
    strbuf_release(&message);
}

static void write_or_warn(struct op_tick *t,
                          int (*plan)(const struct workload_request *, struct object_plan *))
{
    struct answer answer = {0};

    if (!write_planned(t, plan, &answer)) {
        tell_event(t, LEVEL_WARNING, "", strbuf_str(&t->text));
        t->needs_tick = true;
    }
    strbuf_clear(&t->text);
}

void waiting_edits_review(struct op_tick *t)
{
    const struct status *stored = &t->job->rollout->stored;
    const bool is_paused = t->job->rollout->release.memory.paused;
    struct settings_difference d;
    struct requests r;

    if (!deviates(t->spec, WHOLE_PROMOTION) || t->op->o.dry_run || t->spec->in_place ||
        !canary_is_installed(newest(t)) || t->job->keep->end == END_REPEATED)
        return;
    if (is_under_way(stored) && !is_paused && !t->spec->suspend)
        return; /* this release brings them along */
    strbuf_clear(&t->reads.failed);
    /* A paused tick ends before its set-up. But in an incident, production needs more pods. */
    if (is_paused && !t->spec->suspend && !t->refused)
        write_or_warn(t, scaler_raise_bounds);
    requests_init(t, &r);
    r.workload.object = newest(t); /* this tick may have ended a release */
    d = difference_in_settings(&r.workload, !is_under_way(stored) && stored->canary_weight == 0);
    if (t->reads.failed.len == 0)
        report(t, &d);
    else
        t->needs_tick = true;
    if (d.lacks_note && !t->spec->suspend && !t->refused)
        write_or_warn(t, difference_note_originals);
    strbuf_clear(&t->reads.failed);
    json_free(d.edits);
}
