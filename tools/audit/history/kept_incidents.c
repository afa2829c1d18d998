/* Kept incidents are replayed as `audit --incident` does, with today's Canary and with changed
 * ones. */
#include "tools/audit/history/kept_incidents.h"

#include <errno.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "tools/audit/incident/incident.h"

#define STOPPED_LEAST 0.95 /* the default of `audit --incident` */
#define KEPT_LEAST 0.5     /* an incident that is stopped less often is not protected */
#define CHANCE_NOISE 0.05  /* an unrelated change may move the chance so far */

struct kept_incident {
    const struct kept_incident *next;
    struct incident_time time;
    struct whatif_setup setup; /* a shallow copy of the Canary's, with the incident's history */
    struct primary_series series;
    double stopped_least; /* the share of the replays that must be rolled back */
};

/*
 * Replay an incident against `source`, and return the share of rollbacks, or 0 if the replay has no
 * answer. A Canary that stops most healthy releases has not recognised the incident, and gets 0.
 */
static double share_stopped(const struct kept_incident *k, const struct whatif_source *source)
{
    const struct budget budget = {.false_rollbacks = STOPS_MOST, .catch_share = STOPPED_LEAST};
    struct whatif_setup s = k->setup;
    struct incident x;
    bool counts;

    s.arena = or_abort(arena_new(0));
    s.plan.source = source;
    s.plan.grid = &s.grid;
    s.plan.notes = NULL;
    s.plan.runs = s.plan.runs < SEARCH_RUNS ? s.plan.runs : SEARCH_RUNS;
    s.grid.rps = &s.mean_rps;
    counts =
        incident_replay(&k->time, &budget, &s, &k->series, &x).text == NULL && x.spares_healthy;
    arena_free(s.arena);
    return counts ? x.rollback.share : 0;
}

/*
 * Return the least chance with which a changed Canary must stop an incident that it now stops with
 * the chance `today`. That is 95% if `today` reaches 95%, and otherwise `today` less some noise,
 * but at least 50%. An incident below 50% is not protected, and gets 0. The budget's chance applies
 * instead if it is higher and is met today.
 */
static double chance_to_keep(double today, const struct budget *budget)
{
    double usual = today >= KEPT_LEAST ? KEPT_LEAST : 0;

    if (today >= KEPT_LEAST + CHANCE_NOISE)
        usual = today >= STOPPED_LEAST ? STOPPED_LEAST : today - CHANCE_NOISE;
    return today >= budget->catch_share && budget->catch_share > usual ? budget->catch_share
                                                                       : usual;
}

static bool has_incident(const struct kept_incident *list, ms_t from_ms)
{
    while (list && list->time.from_ms != from_ms)
        list = list->next;
    return list != NULL;
}

static void note_unprotected(struct whatif_setup *s, const struct incident_time *time, int rc)
{
    struct strbuf text = STRBUF_INIT;

    incident_time_add(&text, time, time->from_ms);
    whatif_note(&s->plan.notes, s->arena,
                arena_printf(s->arena, "the incident of %s", strbuf_str(&text)),
                rc == -EINVAL ? "its history is damaged"
                              : "its replay does not show that today's Canary stops it, so advice "
                                "does not protect it; `audit --incident` says why");
    strbuf_release(&text);
}

int kept_incidents_load(struct past *p, struct whatif_setup *s, const struct primary_series *series,
                        const struct budget *budget, const struct kept_incident **ret_list)
{
    const struct kept_incident *list = NULL;

    for (const struct past_incident *one = past_list_incidents(p, s); one; one = one->next) {
        struct kept_incident *k = or_abort(arena_alloc(s->arena, sizeof *k));
        int rc;

        *k = (struct kept_incident){list, one->time, *s, *series, 0};
        k->setup.history = (struct history){0};
        rc = past_load_incident(p, &k->setup, series, &k->time);
        if (!arena_adopt(s->arena, k->setup.history.values, free) || rc == -ENOMEM)
            return -ENOMEM;
        if (rc == 0)
            k->stopped_least = chance_to_keep(share_stopped(k, &s->source), budget);
        if (k->stopped_least > 0)
            list = k;
        else if (k->time.to_ms == 0 && !has_incident(list, k->time.from_ms))
            note_unprotected(s, &k->time, rc); /* the same with its TO has come before it */
    }
    *ret_list = list;
    return 0;
}

const struct incident_time *kept_incidents_find_lost(const struct kept_incident *list,
                                                     const struct whatif_source *changed)
{
    for (const struct kept_incident *k = list; k; k = k->next)
        if (share_stopped(k, changed) < k->stopped_least)
            return &k->time;
    return NULL;
}
