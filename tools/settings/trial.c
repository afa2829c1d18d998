#include "tools/settings/trial.h"

#include "adapters/base/json_build.h"
#include "engine/least.h"
#include "tools/scenario/expect/endings.h"
#include "tools/scenario/trace/show_parts.h"
#include "tools/scenario/expect/traffic_peak.h"

bool trial_run(const struct trial *t)
{
    return sim_record(t->sim, &t->run->plan, &t->run->options, t->record, t->wants_gauges,
                      t->results) == 0;
}

/* Return the name of the metric or webhook that failed in this row, or NULL. */
static const char *failed_name(const struct row *row)
{
    if (!row || !part_is_failure(row))
        return NULL;
    if (row->kind == ROW_CHECK)
        return part_metric(row);
    return row->u.note.id == EVENT_CRASHED ? NULL
                                           : row->spec->analysis.hooks[row->u.note.index].name;
}

void trial_say_result(struct strbuf *out, const struct trial *t)
{
    cJSON *counts = build_object(NULL);
    struct rollback rollback = {0};
    bool is_named_as_cause;

    for (size_t i = 0; i < t->record->count; i++) {
        const char *name = failed_name(&t->record->rows[i]);
        const cJSON *count = name ? json_get(counts, name) : NULL;

        if (name)
            build_set(counts, name, cJSON_CreateNumber(count ? count->valueint + 1 : 1));
        (void)rollback_at(t->record, i, &rollback);
    }
    endings_say(out, t->run, t->record, t->results);
    is_named_as_cause = json_count(counts) == 1 && failed_name(rollback.failure);
    for (const cJSON *c = counts->child; c; c = c->next) {
        const char *checks = c->valueint == 1 ? "check" : "checks";

        strbuf_adds(out, c == counts->child ? "; " : ", ");
        if (is_named_as_cause)
            strbuf_addf(out, "%d failed %s", c->valueint, checks);
        else
            strbuf_addf(out, "%s failed %d %s", c->string, c->valueint, checks);
    }
    json_free(counts);
}

int trial_max_weight(const struct trial *t)
{
    int64_t highest = 0;

    for (uint32_t i = 0; i < t->run->plan.canary_count; i++) {
        const struct traffic_peak peak = traffic_peak_of(t->record, (uint16_t)i);

        if (peak.routes)
            highest = most(highest, part_served_share(peak.routes, t->results[i].most_served));
    }
    return (int)highest;
}
