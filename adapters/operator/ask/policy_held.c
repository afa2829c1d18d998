/*
 * Holds back the policies that older versions did not copy, until they are edited. An installed
 * primary has served without them, so the upgrade must not turn them on. An edit releases all held
 * policies of its kind, because one copy alone would refuse the callers of the others.
 */
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/operator/ask/policy_copies.h"
#include "adapters/operator/keep/policy_note.h"

static_assert(POLICY_KIND_COUNT <= 16, "struct policy_review has 16 bits for the kinds");

bool policy_entry_is_of(const cJSON *entry, unsigned kinds)
{
    for (size_t i = 0; i < POLICY_KIND_COUNT && cJSON_IsString(entry); i++) {
        if ((kinds >> i & 1) && starts_with(entry->valuestring, policy_kinds[i].resource->kind))
            return true;
    }
    return false;
}

/* Find the kinds of those entries that `except` lacks, as bits. Both lists may be NULL. */
static unsigned kinds_of(const cJSON *entries, const cJSON *except)
{
    const cJSON *entry;
    unsigned kinds = 0;

    cJSON_ArrayForEach(entry, entries)
    {
        for (size_t i = 0; i < POLICY_KIND_COUNT && !json_list_has(except, entry); i++)
            kinds |= policy_entry_is_of(entry, 1U << i) ? 1U << i : 0;
    }
    return kinds;
}

void policy_held_plan(struct policy_search *s, struct policy_plan *ret_plan)
{
    cJSON *stored;
    unsigned edited;

    s->request.held_kinds = canary_is_installed(newest(s->t)) ? ~0U : 0;
    policies_plan(&s->request, ret_plan);
    if (ret_plan->held->child == nullptr)
        return;
    /* A policy is new or edited only if its kind has been seen before. */
    stored = policy_note_read_held(s->t);
    edited = kinds_of(ret_plan->held, stored) &
             (kinds_of(stored, nullptr) | s->t->job->ask->policies.unheld);
    json_free(stored);
    if (edited == 0)
        return;
    s->request.held_kinds = ~edited;
    policy_plan_release(ret_plan);
    policies_plan(&s->request, ret_plan);
}

int policy_held_store(const struct policy_search *s, const struct policy_plan *plan)
{
    const unsigned unreadable = s->forbidden | s->unlisted;
    cJSON *stored, *next;
    const cJSON *entry;
    int code = 0;

    if (s->has_failed)
        return 0;
    s->t->job->ask->policies.unheld = (uint16_t)~(unreadable | kinds_of(plan->held, nullptr));
    stored = policy_note_read_held(s->t);
    next = build_own(build_copy(plan->held));
    cJSON_ArrayForEach(entry, stored)
    {
        if (policy_entry_is_of(entry, unreadable))
            build_append_once(next, build_copy(entry));
    }
    if (stored != nullptr ? !json_equal(stored, next) : next->child != nullptr)
        code = policy_note_store_held(s->t, next);
    json_free(next);
    json_free(stored);
    return code;
}
