#include "tools/settings/known_starts.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "sim/array.h"
#include "sim/metric_rows.h"
#include "tools/scenario/exports.h"
#include "tools/settings/found_row.h"

constexpr size_t NODES_MAX = 100000; /* about 7 MB */

struct read {
    const struct metric_export *export;
    const struct metric_spec *metric;
    enum metric_ask kind;
    ms_t at_ms; /* since the start */
};

/* A read, or without an export a leaf. The `at_ms` of a leaf is the time of the last check. */
struct start_node {
    struct read read;
    uint32_t next[FOUND_NUMBER]; /* 0 = no simulated start has found that */
    enum start_result result;
};

struct known_starts {
    const struct trial *trial;
    ms_t end_ms;
    bool depends_on_date;
    struct read *reads; /* of the run under way */
    size_t read_count, read_cap;
    struct start_node *nodes; /* the first is the root */
    size_t node_count, node_cap;
};

static enum found found_by(const struct known_starts *k, const struct read *r, ms_t start_ms)
{
    const struct metric_export *e = r->export;
    const struct row_reader reader = {
        .metric = r->metric,
        .query = r->kind,
        .reads_primary = e->of_primary,
        .has_primary = e->whole->sides,
        .has_traffic = k->trial->run->plan.canaries[e->canary].users != nullptr};

    return found_in_row(&reader, metric_points_at(&e->source, start_ms + r->at_ms));
}

/* ---- noting the reads of a run ---- */

static void add_read(struct known_starts *k, struct read read)
{
    if (!RESERVE(k->reads, k->read_cap, k->read_count + 1))
        abort();
    k->reads[k->read_count++] = read;
}

static void note_and_evaluate(const struct metric_source *self, const struct metric_query *q,
                              struct answer *out)
{
    const struct metric_export *e =
        (const void *)((const char *)self - offsetof(struct metric_export, source));

    add_read(e->known_starts, (struct read){e, &q->spec->analysis.metrics[q->index],
                                            (enum metric_ask)q->kind, q->now_ms - q->epoch_ms});
    metric_points_evaluate(self, q, out);
}

/* A rollback is undecided if a check without a value has no row, even if its query has failed. */
static void add_reads_of_empty_check(struct known_starts *k, const struct row *row)
{
    const struct scenario *s = k->trial->scenario;
    const struct metric_spec *m = &row->spec->analysis.metrics[row->u.check.index];

    for (size_t i = 0; i < s->export_count; i++)
        if (s->exports[i]->canary == row->canary && strcmp(s->exports[i]->metric, m->name) == 0)
            add_read(k, (struct read){s->exports[i], m, (enum metric_ask)row->u.check.metric,
                                      row->at_ms - k->trial->record->info.epoch_ms});
}

/* Add the reads that the result needs beside those of the run. Returns the last check's time. */
static ms_t complete_reads(struct known_starts *k)
{
    const struct record *record = k->trial->record;
    ms_t last_ms = 0;

    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];

        if (row->kind != ROW_CHECK)
            continue;
        last_ms = row->at_ms - record->info.epoch_ms;
        if (!row->u.check.has_value)
            add_reads_of_empty_check(k, row);
    }
    return last_ms;
}

/* ---- the tree ---- */

static bool has_release_window(const struct scenario_run *run)
{
    for (uint32_t i = 0; i < run->plan.canary_count; i++)
        for (uint32_t n = 0; n < run->plan.canaries[i].spec_count; n++)
            if (run->plan.canaries[i].specs[n]->calendar)
                return true;
    return false;
}

struct known_starts *known_starts_new(const struct trial *t, ms_t end_ms)
{
    struct known_starts *k = or_abort(malloc(sizeof *k));

    *k = (struct known_starts){
        .trial = t, .end_ms = end_ms, .depends_on_date = has_release_window(t->run)};
    for (size_t i = 0; i < t->scenario->export_count; i++) {
        t->scenario->exports[i]->known_starts = k;
        t->scenario->exports[i]->source.source.evaluate = note_and_evaluate;
    }
    return k;
}

void known_starts_free(struct known_starts *k)
{
    const struct scenario *s = k->trial->scenario;

    for (size_t i = 0; i < s->export_count; i++) {
        s->exports[i]->known_starts = nullptr;
        s->exports[i]->source.source.evaluate = metric_points_evaluate;
    }
    free(k->reads);
    free(k->nodes);
    free(k);
}

static bool may_remember(const struct known_starts *k, ms_t at_ms, ms_t last_check_ms)
{
    if (k->depends_on_date || at_ms + last_check_ms >= k->end_ms ||
        k->node_count + k->read_count >= NODES_MAX)
        return false;
    for (size_t i = 0; i < k->read_count; i++)
        if (found_by(k, &k->reads[i], at_ms) == FOUND_NUMBER)
            return false;
    return true;
}

/* Follow the noted reads through the tree, and add the nodes that are missing up to `leaf`. */
static void add_path(struct known_starts *k, ms_t at_ms, struct start_node leaf)
{
    size_t at = 0;

    if (!RESERVE(k->nodes, k->node_cap, k->node_count + k->read_count + 1))
        abort();
    for (size_t i = 0; i < k->read_count; i++) {
        uint32_t *next = &k->nodes[at].next[found_by(k, &k->reads[i], at_ms)];

        if (at == k->node_count)
            k->nodes[k->node_count++] = (struct start_node){.read = k->reads[i]};
        if (*next == 0)
            *next = (uint32_t)k->node_count;
        at = *next;
    }
    if (at == k->node_count)
        k->nodes[k->node_count++] = leaf;
}

void known_starts_add(struct known_starts *k, ms_t at_ms, enum start_result result)
{
    const ms_t last_check_ms = complete_reads(k);

    if (may_remember(k, at_ms, last_check_ms))
        add_path(k, at_ms, (struct start_node){.read.at_ms = last_check_ms, .result = result});
    k->read_count = 0;
}

bool known_starts_find(const struct known_starts *k, ms_t at_ms, enum start_result *ret_result)
{
    const struct start_node *node = k->nodes;

    if (k->node_count == 0)
        return false;
    while (node->read.export) {
        const enum found found = found_by(k, &node->read, at_ms);

        if (found == FOUND_NUMBER || node->next[found] == 0)
            return false;
        node = &k->nodes[node->next[found]];
    }
    if (at_ms + node->read.at_ms >= k->end_ms) /* an export may end before the verdict */
        return false;
    *ret_result = node->result;
    return true;
}
