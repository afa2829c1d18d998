/*
 * Explains a rollback in one sentence. The answers of a rollout are kept while it is under way, and
 * explained as `coalmine why` explains a flight record.
 */
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/held.h"
#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/flight/packed_release.h"
#include "adapters/flight/pod_words.h"
#include "adapters/flight/why.h"
#include "adapters/operator/stored.h"
#include "adapters/operator/tell/tell.h"

/* Room for thousands of checks. A longer rollout is explained from its later ticks. */
#define BYTES_MAX ((size_t)1 << 20)

static bool is_wanted(const struct op_tick *t, enum tick_kind kind)
{
    return deviates(&t->op->o, EXPLAIN_ROLLBACK) && kind != TICK_FINALIZE;
}

void explain_begin(struct op_tick *t, enum tick_kind kind, ms_t now_ms)
{
    struct job *j = t->job;
    const struct rollout *r = j->rollout;
    const struct job_spec *s = j->spec;
    uint64_t key = s ? s->uid ^ s->judges ^ (uint64_t)s->generation * 0x9e3779b97f4a7c15u : 0;
    /* A release may wait for days before it starts, and those ticks explain nothing. */
    bool waits = r->release.memory.waits_window ||
                 (r->stored.phase == PHASE_WAITING && r->release.waiting.what == FOR_TURN);
    bool anew = !is_under_way(&r->stored) || waits || key != j->tell->release_key;

    if (!is_wanted(t, kind))
        return;
    if (j->tell->release == NULL) {
        j->tell->release = release_new(BYTES_MAX);
        if (j->tell->release == NULL)
            return;
        j->tell->release->thrifty = true;
        anew = true;
    }
    /* The tick that finds a revision checks nothing, and its saves cannot always be played again.
     */
    if (anew || j->tell->release->failed || !is_under_way(&j->tell->release->start.stored))
        release_begin(j->tell->release, r);
    else
        release_respec(j->tell->release, t->spec); /* its spec may have been decoded again since */
    j->tell->release_key = key;
    t->tell->explains = true;
    release_add_tick_merging(j->tell->release, t->spec, kind, now_ms, r);
}

void explain_heard(struct op_tick *t, const struct ask *ask, const struct answer *answer)
{
    if (t->job->tell->release)
        release_hear(t->job->tell->release, ask, answer, false);
}

void explain_extra(struct op_tick *t, const struct ask *ask, const struct answer *answer)
{
    if (t->job->tell->release)
        release_hear(t->job->tell->release, ask, answer, true);
}

void explain_end(struct op_tick *t, const struct status *before)
{
    const struct status *after = &t->job->rollout->stored;

    if (t->job->tell->release &&
        (!is_under_way(after) || ending_of(before, after, false) == ENDING_REPLACED))
        explain_forget(t->job);
}

void explain_forget(struct job *j)
{
    release_free(j->tell->release);
    packed_release_free(j->tell->packed);
    j->tell->release = NULL;
    j->tell->packed = NULL;
}

/* Is the release in its steps, and has nothing gone wrong that could explain a rollback? */
static bool is_flawless(const struct rollout *r)
{
    const struct status *s = &r->stored;

    return s->phase == PHASE_PROGRESSING && (s->canary_weight > 0 || s->iterations > 0) &&
           s->failed_checks == 0 && r->failed_unsaved == 0 && r->release.unjudged == 0 &&
           r->release.memory.unread_checks == 0 && !r->release.memory.rolling_back;
}

void explain_pack(struct job *j)
{
    if (j->tell->release && is_flawless(j->rollout)) /* or memory would grow with each check */
        explain_forget(j);
    if (j->tell->release && (j->tell->packed = release_pack(j->tell->release)) != nullptr)
        j->tell->release = nullptr;
}

void explain_unpack(struct job *j)
{
    if (!j->tell->packed)
        return;
    j->tell->release = release_unpack(j->tell->packed);
    if (!j->tell->release) /* a rollback is then explained from its later ticks */
        packed_release_free(j->tell->packed);
    j->tell->packed = nullptr;
}

static struct pod_total pods_of(const struct op_tick *t)
{
    cJSON *record = release_record_parse(json_get(t->canary, "status"));
    struct pod_total pods = pod_total_of_record(record);

    json_free(record);
    return pods;
}

const char *command_sender(const struct op_tick *t, enum command command)
{
    const struct queued_command *w = t->job->commands;
    cJSON *parsed =
        w && w->state != QUEUED_WAITS ? json_parse(w->text, strlen(w->text), NULL) : NULL;
    const char *who = json_text(parsed, "who"), *why = json_text(parsed, "why"), *sender = NULL;

    if (strcmp(json_text(parsed, "command"), command_name(command)) == 0)
        sender = arena_printf(t->arena, "%s%s%s", *who ? who : "somebody", *why ? ": " : "", why);
    json_free(parsed);
    return sender;
}

/*
 * Append who aborted the release, and why. The command's Event expires, but the reason of the
 * rollback is stored.
 */
static void add_who_aborted(const struct op_tick *t, struct strbuf *out)
{
    const char *sender = command_sender(t, COMMAND_ABORT);
    struct strbuf words = STRBUF_INIT;

    if (sender == NULL)
        return;
    strbuf_adds(&words, sender);
    secrets_hide(tick_secrets(t), &words);
    cause_shorten(&words);
    strbuf_addf(out, " (%s)", strbuf_str(&words));
    strbuf_release(&words);
}

/* Return the reason for the rollback without secrets, in t->arena, or NULL if it is not known. */
static const char *sentence_of(struct op_tick *t, const struct why_about *about)
{
    struct arena *arena = arena_new(0);
    const struct why *why = arena ? why_explain(t->job->tell->release, about, arena) : NULL;
    struct strbuf clean = STRBUF_INIT;
    const char *sentence = NULL;

    if (why && why->cause != WHY_NOTHING) {
        strbuf_adds(&clean, why->sentence);
        if (why->cause == WHY_PERSON)
            add_who_aborted(t, &clean);
        secrets_hide(tick_secrets(t), &clean);
        sentence = arena_strdup(t->arena, strbuf_str(&clean));
    }
    strbuf_release(&clean);
    arena_free(arena);
    return sentence;
}

void explain_rollback(struct op_tick *t, const struct step *step, const struct why_failed *earlier,
                      size_t earlier_count)
{
    const struct release *r = t->job->tell->release;
    struct why_about about;
    const char *without_quotes;

    if (t->tell->why || r == NULL || r->tick_count == 0 || !deviates(&t->op->o, EXPLAIN_ROLLBACK))
        return;
    about = (struct why_about){.ns = t->job->ns,
                               .name = t->job->name,
                               .ending = ENDING_ROLLED_BACK,
                               .began_ms = r->ticks[0].at_ms,
                               .is_whole = r->start.stored.failed_checks == 0 ||
                                           !is_under_way(&r->start.stored),
                               .step = step,
                               .pods = pods_of(t),
                               .earlier = earlier,
                               .earlier_count = earlier_count,
                               .cause_only = true};
    t->tell->why = sentence_of(t, &about);
    about.withholds_quotes = true;
    without_quotes = t->tell->why ? sentence_of(t, &about) : NULL;
    t->tell->why_own_bytes = without_quotes ? common_prefix_len(t->tell->why, without_quotes) : 0;
}
