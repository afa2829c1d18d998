/* The one sentence that says how a release ended, and why. */
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/shell_word.h"
#include "adapters/flight/why_int.h"

static const char *times(struct arena *arena, uint32_t count)
{
    return count == 1 ? "once" : count == 2 ? "twice" : arena_printf(arena, "%u times", count);
}

static void say_check(const struct why_check *c, struct strbuf *out)
{
    strbuf_addf(out, "%s%s %s", c->is_hook ? "webhook " : "", c->name,
                c->too_low || c->too_high ? "was " : "");
    strbuf_adds(out, c->was);
    if (c->wanted)
        strbuf_addf(out, " where %s is required", c->wanted);
    strbuf_addf(out, ", in %u check%s", c->count, c->count == 1 ? "" : "s");
    if (c->unanswered > 0)
        strbuf_addf(out, " (the last one counted %u unanswered requests as errors)", c->unanswered);
    if (c->primary_was)
        strbuf_addf(out, " (the old version failed too, with %s)", c->primary_was);
}

/*
 * Append what each observe-only metric would have done to the release if it had counted. A metric
 * that failed in several ways is named once.
 */
static void say_observed(const struct why *w, struct strbuf *out)
{
    for (size_t i = 0; i < w->check_count; i++) {
        const struct why_check *c = &w->checks[i], *first = w->checks;

        while (first < c && !(first->observed && strcmp(first->name, c->name) == 0))
            first++;
        if (c->if_trusted && first == c)
            strbuf_addf(out, "; %s is only observed, and %s", c->name, c->if_trusted);
    }
}

static uint32_t forgiven_checks(const struct release *r, const char *name)
{
    uint32_t count = 0;

    for (const struct release_tick *t = r->ticks; t < r->ticks + r->tick_count; t++) {
        const struct analysis_spec *an = &t->spec->analysis;

        for (uint32_t i = t->heard_at; i < t->heard_at + t->heard_count; i++) {
            const struct heard *h = &r->heard[i];

            if (h->kind == ASK_METRIC && h->index < an->metric_count &&
                strcmp(an->metrics[h->index].name, name) == 0 &&
                heard_was_forgiven(&an->metrics[h->index], h))
                count += 1 + (t->repeats ? t->repeats->count : 0);
        }
    }
    return count;
}

/* Append what the checks have let pass: single bad requests, and too few requests at the end. */
static void say_accepted(const struct explaining *e, struct strbuf *out)
{
    for (uint32_t i = 0; e->spec && i < e->spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &e->spec->analysis.metrics[i];
        const uint32_t count = m->judge.forgives_one ? forgiven_checks(e->release, m->name) : 0;

        if (count > 0)
            strbuf_addf(out, "; one bad request was forgiven in %u check%s of %s", count,
                        count == 1 ? "" : "s", m->name);
    }
    if (e->had_few_requests)
        strbuf_adds(out,
                    "; its last check passed on few requests, because the wait for more was over");
}

static bool has_gap(const struct release *r)
{
    bool any = false;

    for (uint32_t i = 0; i < r->tick_count; i++)
        any = any || release_tick_follows_gap(&r->ticks[i]);
    return any;
}

/* The check that ended the release at once, or else the one that failed most; or NULL. */
static const struct why_check *deciding_check(const struct explaining *e)
{
    const struct why_check *most = NULL;

    if (e->disaster || e->in_watch)
        return e->failed_last;
    for (size_t i = 0; i < e->why->check_count; i++) {
        const struct why_check *c = &e->why->checks[i];

        if (why_counts(c) && (most == NULL || c->count > most->count))
            most = c;
    }
    return most;
}

static void say_crashes(const struct explaining *e, size_t said, struct strbuf *out)
{
    strbuf_addf(out, "%sits pods failed %s (%s)", said ? "; " : "", times(e->arena, e->crashes),
                e->crash_cause ? e->crash_cause : "");
}

static void say_checks(struct explaining *e, struct strbuf *out)
{
    const struct why_check *first = deciding_check(e);
    const bool crashes_decide = !e->disaster && e->crashes > (first ? first->count : 0);
    int32_t unseen = e->why->failed - (int32_t)e->crashes - e->late_failures;
    size_t said = 0;

    if (crashes_decide)
        say_crashes(e, said++, out);
    if (first) {
        strbuf_adds(out, said++ ? "; " : "");
        say_check(first, out);
    }
    for (size_t i = 0; i < e->why->check_count; i++) {
        const struct why_check *c = &e->why->checks[i];

        unseen -= why_counts(c) ? (int32_t)c->count : 0;
        if (c == first || !why_counts(c))
            continue;
        strbuf_adds(out, said++ ? "; " : "");
        say_check(c, out);
    }
    if (e->late_failures > 0)
        strbuf_addf(out, "; %d earlier check%s had waited for its first value, and failed too",
                    (int)e->late_failures, e->late_failures == 1 ? "" : "s");
    if (e->crashes > 0 && !crashes_decide)
        say_crashes(e, said++, out);
    if (said == 0 && unseen == 0) /* a promotion resets the status's count */
        unseen = e->failed_checks;
    if (said == 0)
        strbuf_addf(out, "%d check%s failed", unseen, unseen == 1 ? "" : "s");
    else if (unseen > 0 &&
             !e->why->is_whole) /* the others failed before the record, or this process, began */
        strbuf_addf(out, "; %d more had failed before", unseen);
    else if (unseen > 0 && has_gap(e->release))
        strbuf_addf(out, "; %d more %s not in the record", unseen, unseen == 1 ? "is" : "are");
}

static void say_unread(const struct why *w, struct strbuf *out)
{
    for (size_t i = 0; i < w->check_count; i++) {
        if (!w->checks[i].is_unread || w->checks[i].is_extra)
            continue;
        strbuf_adds(out, "; ");
        say_check(&w->checks[i], out);
    }
}

/*
 * Suggest a retry if the old version failed too. The rollback is still right, because the new
 * version may have caused the trouble of both. A member that went back with its group gets no such
 * advice, because a retry would release it alone.
 */
static void say_retry(const struct why *w, struct strbuf *out)
{
    if (w->is_shared && w->ending == ENDING_ROLLED_BACK && w->cause != WHY_GROUP)
        strbuf_addf(out,
                    "; if that was an incident of both versions, run coalmine retry %s/%s when it "
                    "is over",
                    shell_word(w->ns).text, shell_word(w->name).text);
}

/*
 * Suggest a warm-up if the version was slow in at least two steps, but only in their first check,
 * as cold pods are.
 */
static void say_warm_up(const struct explaining *e, struct strbuf *out)
{
    if (e->slow_starts >= 2 && e->other_failures == 0 && e->crashes == 0 && !e->why->is_shared &&
        e->spec->warm_up_ms == 0 && deviates(e->spec, JUDGED_OR_ENDED))
        strbuf_adds(out, "; only the first check of a step failed, so if new pods are slow at "
                         "first, add the annotation coalmine.dev/warm-up: 1m");
}

/*
 * Append the broken bounds and failed webhooks of a release that later ended without a verdict. If
 * none is known, append the number of failed checks, if any.
 */
static void say_earlier_failures(struct explaining *e, struct strbuf *out)
{
    size_t said = 0;

    for (size_t i = 0; i < e->why->check_count; i++) {
        const struct why_check *c = &e->why->checks[i];

        if (c->is_extra || !(c->wanted || c->is_hook))
            continue;
        strbuf_adds(out, said++ ? "; " : "; before that, ");
        say_check(c, out);
    }
    if (said == 0 && e->failed_checks > 0)
        strbuf_addf(out, "; before that, %d check%s failed", (int)e->failed_checks,
                    e->failed_checks == 1 ? "" : "s");
}

/*
 * Name the metric that had no values. The engine's own message blames the traffic, and names none.
 */
static void say_empty_metric(const struct explaining *e, struct strbuf *out)
{
    const struct release *r = e->release;
    struct empty_metric empty = {0};

    for (uint32_t t = r->tick_count; t > 0 && !empty.has_answers; t--)
        empty = why_empty_metric(r, &r->ticks[t - 1]);
    if (empty.late && e->withholds_quotes)
        strbuf_addf(out, "; metric %s: " WITHHELD, empty.name);
    else if (empty.late)
        strbuf_addf(out, "; metric %s: %.*s", empty.name, (int)empty.late_len, empty.late);
    else if (empty_metric_without_series(&empty))
        strbuf_addf(out, "; metric %s had no series", empty.name);
    else if (empty.name)
        strbuf_addf(out, "; metric %s had no values for either version", empty.name);
}

void why_outcome(const struct why_change *c, struct strbuf *out)
{
    if (c->would == ENDING_PROMOTED)
        strbuf_adds(out,
                    c->group ? "would have let it pass its own checks" : "would have promoted it");
    else if (c->goes_on_at == 0)
        strbuf_adds(out, "would have passed this check; what comes next was not measured");
    else if (c->unmeasured == NULL)
        strbuf_addf(out, "would have let it reach %s, which was not measured", c->goes_on_words);
    else if (*c->unmeasured)
        strbuf_addf(out, "would have let it continue at %s, where %s was not measured",
                    c->goes_on_words, c->unmeasured);
    else
        strbuf_addf(out, "would have let it continue at %s; what comes next was not measured",
                    c->goes_on_words);
    if (c->fewer_than > 1)
        strbuf_addf(out, " (fewer than %d checks would have failed)", c->fewer_than);
    if (c->group)
        strbuf_addf(out, "; the other members of group %s were not replayed", c->group);
}

/*
 * Choose which looser bound or threshold the explanation mentions, or return NULL. Prefer one that
 * is known to promote the release to one that only takes it further.
 */
static const struct why_change *change_to_tell(const struct why *w)
{
    const struct why_change *found = NULL;

    for (size_t i = 0; i < w->change_count; i++) {
        const struct why_change *c = &w->changes[i];

        if (c->to == NULL)
            continue; /* it only leaves a check out: that is no news */
        if (c->would == ENDING_PROMOTED)
            return c;
        if (found == NULL && c->would == ENDING_NONE)
            found = c;
    }
    return found;
}

static void say_change(const struct explaining *e, struct strbuf *out)
{
    const struct why_change *c = change_to_tell(e->why);

    if (c == NULL)
        return;
    strbuf_addf(out, "; %s%s%s%s ", c->to, c->also ? ", together with " : "",
                c->also ? c->also : "", c->also ? "," : "");
    why_outcome(c, out);
}

static bool ran_no_check(const struct explaining *e)
{
    for (uint32_t i = 0; i < e->release->heard_count; i++)
        if (e->release->heard[i].kind == ASK_METRIC)
            return false;
    return e->spec && e->spec->analysis.metric_count > 0 && e->why->is_whole &&
           !has_gap(e->release);
}

static bool has_no_checks(const struct spec *s)
{
    return s && (s->skip_analysis ||
                 (s->analysis.metric_count == 0 && !spec_has_hooks(s, HOOK_PRE_ROLLOUT) &&
                  !spec_has_hooks(s, HOOK_ROLLOUT)));
}

static void say_cause(struct explaining *e, bool cause_only, struct strbuf *out)
{
    const struct why *w = e->why;
    const char *detail = w->detail ? w->detail : "";

    switch (w->cause) {
    case WHY_CHECKS:
        say_checks(e, out);
        if (e->disaster)
            strbuf_adds(out, "; its judge calls that a disaster, bad enough to roll back at once");
        say_unread(w, out);
        say_retry(w, out);
        if (!cause_only)
            say_change(e, out);
        say_warm_up(e, out);
        break;
    case WHY_DEADLINE:
        strbuf_addf(out, "its pods did not become ready in time%s%s", *detail ? ": " : "", detail);
        break;
    case WHY_UNREAD:
        strbuf_addf(out, "its metrics could not be read%s%s", *detail ? ": " : "", detail);
        say_earlier_failures(e, out);
        break;
    case WHY_UNJUDGED:
        strbuf_addf(out, "no check was completed for too long%s%s", *detail ? ": " : "", detail);
        say_earlier_failures(e, out);
        say_empty_metric(e, out);
        break;
    case WHY_REFUSED:
        strbuf_addf(out, "the gateway refused its route%s%s", *detail ? ": " : "", detail);
        break;
    case WHY_GROUP:
        strbuf_addf(out, "%s failed", detail);
        break;
    case WHY_HOOK:
        strbuf_addf(out, "webhook %s asked for it", detail);
        break;
    case WHY_PERSON:
        strbuf_adds(out, "a person asked for it");
        if (w->ending == ENDING_PROMOTED && why_any_check_counted(w)) {
            strbuf_adds(out, ", though ");
            say_checks(e, out);
        } else if (w->ending == ENDING_PROMOTED && ran_no_check(e)) {
            strbuf_adds(out, ", without checks");
        }
        break;
    case WHY_PROMOTION:
        strbuf_addf(out, "%s did not become ready with it%s%s",
                    e->spec && e->spec->in_place ? "the remaining pods" : "the primary",
                    *detail ? ": " : "", detail);
        break;
    case WHY_HELD:
        strbuf_adds(out, detail);
        break;
    case WHY_NOTHING:
        strbuf_adds(out, w->ending != ENDING_PROMOTED ? "the record does not say why"
                         : e->let_through             ? "it rolled out without a verdict"
                         : e->quick_revert            ? "it was a revert, which needs no analysis"
                         : has_no_checks(e->spec)     ? "no metric or webhook checked it"
                                                      : "no check failed");
        break;
    }
}

/*
 * Append " at " and a share of pods, with a space inserted before the percent sign, as in "one of
 * five pods (20 %)". The sentence is also sent as an Event, and Event texts keep their spelling.
 */
static void say_pods(const char *pods, struct strbuf *out)
{
    const size_t len = strcspn(pods, "%");

    strbuf_addf(out, " at %.*s%s%s", (int)len, pods, pods[len] ? " " : "", pods + len);
}

static void say_weight(const struct explaining *e, struct strbuf *out)
{
    const char *pods = why_share_of_pods(e, e->weight);

    if (pods)
        say_pods(pods, out);
    else
        strbuf_addf(out, " at %d%% of the traffic", (int)e->weight);
}

const char *why_sentence(struct explaining *e, bool cause_only)
{
    static const char *const endings[] = {
        [ENDING_NONE] = "is under way",
        [ENDING_PROMOTED] = "was promoted",
        [ENDING_ROLLED_BACK] = "was rolled back",
        [ENDING_CANCELLED] = "was cancelled, because its target went back to the promoted version",
        [ENDING_REPLACED] = "was replaced by a newer revision",
        [ENDING_INITIALIZED] = "was installed",
        [ENDING_UNKNOWN] = "has no known end",
    };
    const struct why *w = e->why;
    struct strbuf out = STRBUF_INIT;
    const char *counted = why_counted_share(e), *text;

    strbuf_addf(&out, "%s.%s %s", w->name, w->ns,
                w->is_late ? "missed the deadline of its promotion" : endings[w->ending]);
    if (counted)
        say_pods(counted, &out);
    else if (e->weight > 0 && (w->ending == ENDING_ROLLED_BACK || w->ending == ENDING_NONE) &&
             e->spec && spec_strategy(e->spec) == STRATEGY_CANARY && !w->is_late)
        say_weight(e, &out);
    if (e->in_watch && (w->ending == ENDING_ROLLED_BACK || w->ending == ENDING_NONE))
        strbuf_adds(&out, ", during its watch");
    if (w->ending != ENDING_CANCELLED && w->ending != ENDING_REPLACED &&
        w->ending != ENDING_INITIALIZED && !(w->ending == ENDING_NONE && w->cause == WHY_NOTHING)) {
        strbuf_adds(&out,
                    w->ending == ENDING_PROMOTED && w->cause == WHY_CHECKS ? ", though " : ": ");
        say_cause(e, cause_only, &out);
    }
    if (w->ending != ENDING_ROLLED_BACK) { /* that sentence is about what decided */
        say_accepted(e, &out);
        say_observed(w, &out);
    }
    text = arena_strdup(e->arena, strbuf_str(&out));
    strbuf_release(&out);
    return text;
}
