/* Write the results of a sweep as JSON, and merge its parts. */
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/whatif/ranking.h"
#include "tools/whatif/whatif.h"
#include "engine/num.h"
#include "engine/text.h"
#include "tools/whatif/first_errors.h"

/* ---- JSON ---- */

void whatif_add_number(struct strbuf *out, double value)
{
    char buffer[64];
    struct text t;

    if (!num_is_finite(value)) {
        strbuf_adds(out, "null");
        return;
    }
    /* Six significant digits say more than the runs do; the engine's printer knows no locale. */
    snprintf(buffer, sizeof buffer, "%.5e", value);
    num_parse(buffer, strlen(buffer), &value);
    text_init(&t, buffer, sizeof buffer);
    text_add_float(&t, value);
    strbuf_adds(out, buffer);
}

static void member(struct strbuf *out, const char *name, double value)
{
    strbuf_addf(out, "\"%s\":", name);
    whatif_add_number(out, value);
}

void whatif_write_set(struct strbuf *out, const struct whatif_grid *g, size_t cell)
{
    size_t axes[WHATIF_AXES_MAX], rps, error;

    whatif_cell_place(g, cell, axes, &rps, &error);
    strbuf_addc(out, '{');
    for (size_t i = 0; i < g->axis_count; i++) {
        strbuf_adds(out, i ? "," : "");
        strbuf_add_json(out, g->axes[i].path, strlen(g->axes[i].path));
        strbuf_addc(out, ':');
        json_add_to(out, g->axes[i].values[axes[i]]);
    }
    strbuf_addc(out, '}');
}

static void write_times(struct strbuf *out, const char *name, const struct whatif_times *t)
{
    strbuf_addf(out, ",\"%s\":{", name);
    member(out, "median", t->median_s);
    strbuf_addc(out, ',');
    member(out, "p90", t->p90_s);
    strbuf_addc(out, '}');
}

static void write_chance(struct strbuf *out, const char *name, uint64_t k, uint64_t n, double low,
                         double high, const struct whatif_exact *e, double exact)
{
    const char *flaw = exact_flaw_text(e->flaw);

    strbuf_addf(out, ",\"%s\":{\"count\":%llu,", name, (unsigned long long)k);
    member(out, "p", n ? (double)k / (double)n : (double)NAN);
    strbuf_addc(out, ',');
    member(out, "low", low);
    strbuf_addc(out, ',');
    member(out, "high", high);
    strbuf_addc(out, ',');
    member(out, "exact", e->known ? exact : (double)NAN);
    if (flaw) {
        strbuf_adds(out, ",\"exactAssumes\":");
        strbuf_adds(out, e->known ? "\"independent checks\"" : "null");
        strbuf_addf(out, ",\"differs\":%s,\"why\":\"%s\"",
                    !e->known || exact < low || exact > high ? "true" : "false", flaw);
    }
    strbuf_addc(out, '}');
}

static void write_capacity(struct strbuf *out, const struct whatif_result *r)
{
    const struct whatif_capacity *c = &r->capacity;

    if (!c->known)
        return;
    strbuf_adds(out, ",\"capacity\":{");
    member(out, "leastMean", c->least);
    strbuf_addc(out, ',');
    member(out, "leastWorst", c->worst);
    strbuf_adds(out, ",\"short\":{");
    member(out, "p", r->runs ? (double)c->short_runs / (double)r->runs : (double)NAN);
    strbuf_addc(out, ',');
    member(out, "low", c->low);
    strbuf_addc(out, ',');
    member(out, "high", c->high);
    strbuf_adds(out, "},");
    member(out, "shortSeconds", c->short_s);
    strbuf_addc(out, ',');
    member(out, "requestsOver", c->over_mean);
    strbuf_addc(out, '}');
}

void whatif_write_wait(struct strbuf *out, const struct window_wait *w)
{
    const char *const names[] = {"median", "p90", "longest"};
    const ms_t times[] = {w->median_ms, w->p90_ms, w->longest_ms};

    if (!w->known)
        return;
    strbuf_adds(out, ",\"waitSeconds\":{");
    member(out, "p", w->share);
    for (int i = 0; i < 3; i++) {
        strbuf_addc(out, ',');
        member(out, names[i], w->never ? (double)NAN : (double)times[i] / 1000);
    }
    strbuf_addc(out, '}');
}

static void write_group(struct strbuf *out, const struct whatif_result *r)
{
    if (r->others == 0)
        return;
    strbuf_addf(out, ",\"group\":{\"members\":%u,", r->others + 1);
    member(out, "errorRate", r->other_errors);
    strbuf_addc(out, '}');
}

static void write_fan(struct strbuf *out, const struct whatif_result *r)
{
    if (!r->fan)
        return;
    strbuf_adds(out, ",\"fan\":{");
    member(out, "intervalSeconds", r->interval_s);
    strbuf_addf(out, ",\"ticks\":%s}", r->fan);
}

static void write_cell(struct strbuf *out, const struct whatif_plan *plan,
                       const struct whatif_result *r)
{
    size_t axes[WHATIF_AXES_MAX], rps, error;

    whatif_cell_place(plan->grid, r->cell, axes, &rps, &error);
    strbuf_addf(out, "{\"cell\":%zu,\"set\":", r->cell);
    whatif_write_set(out, plan->grid, r->cell);
    strbuf_addc(out, ',');
    member(out, "rps", whatif_mean_rps(plan, rps));
    strbuf_addc(out, ',');
    member(out, "errorRate", plan->grid->errors[error]);
    strbuf_addf(out, ",\"release\":\"%s\",\"runs\":%llu", r->bad ? "bad" : "healthy",
                (unsigned long long)r->runs);
    write_chance(out, "rollback", r->rolled_back, r->runs, r->rollback_low, r->rollback_high,
                 &r->exact, r->exact.rollback);
    write_chance(out, "promote", r->promoted, r->runs, r->promote_low, r->promote_high, &r->exact,
                 r->exact.promote);
    strbuf_addf(out, ",\"unfinished\":%llu", (unsigned long long)r->unfinished);
    write_times(out, "detectionSeconds", &r->detection);
    write_times(out, "rollbackSeconds", &r->rollback);
    write_times(out, "durationSeconds", &r->promotion);
    strbuf_adds(out, ",\"badRequests\":{");
    member(out, "mean", r->bad_mean);
    strbuf_addc(out, ',');
    member(out, "rolledBack", r->bad_back_mean);
    strbuf_addc(out, ',');
    member(out, "exact", r->exact.known ? r->exact.bad : (double)NAN);
    strbuf_adds(out, "},");
    member(out, "canaryRequests", r->requests_mean);
    strbuf_addc(out, ',');
    member(out, "usersExposed", r->users);
    strbuf_addc(out, ',');
    member(out, "errorBudget", r->budget);
    write_capacity(out, r);
    whatif_write_wait(out, &r->wait);
    write_group(out, r);
    first_errors_write_json(out, &r->first_errors, plan->source);
    write_fan(out, r);
    if (r->curve)
        strbuf_addf(out, ",\"curve\":[%s]", r->curve);
    strbuf_addc(out, '}');
}

void whatif_write_json(struct strbuf *out, const struct whatif_plan *plan,
                       const struct whatif_result *results, size_t count)
{
    const char *name = json_str_or(json_get(plan->source->object, "metadata"), "name", "");
    const char *ns = plan->source->canary.spec.ns;
    const size_t written = ranking_written_cell(plan);

    strbuf_adds(out, "{\"canary\":");
    strbuf_add_json(out, name, strlen(name));
    strbuf_adds(out, ",\"namespace\":");
    strbuf_add_json(out, ns, strlen(ns));
    strbuf_addf(out, ",\"version\":\"%s\",\"seed\":%llu,\"cellCount\":%zu", COALMINE_VERSION,
                (unsigned long long)plan->seed, whatif_cell_count(plan->grid));
    strbuf_addf(out, ",\"profile\":\"%s\"", whatif_profile(plan->source));
    whatif_write_not_known_json(out, plan->not_known);
    whatif_write_notes_json(out, plan->notes);
    if (written != SIZE_MAX) {
        strbuf_adds(out, ",\"written\":");
        whatif_write_set(out, plan->grid, written);
    }
    if (plan->model_options && plan->model_options->child) {
        strbuf_adds(out, ",\"modelOptions\":");
        json_add_to(out, plan->model_options);
    }
    if (plan->shard_count > 1)
        strbuf_addf(out, ",\"shard\":\"%u/%u\"", plan->shard, plan->shard_count);
    strbuf_adds(out, ",\"cells\":[\n");
    for (size_t i = 0; i < count; i++) {
        write_cell(out, plan, &results[i]);
        strbuf_adds(out, i + 1 < count ? ",\n" : "\n");
    }
    strbuf_adds(out, "]}\n");
}

/* ---- joining shards ---- */

struct shard_text {
    const char *file, *head, *at; /* at: the next cell's line */
    size_t head_len;
    size_t same_len; /* of the part of the head that all shards must share */
    int64_t cells, shard, shards;
};

static const char *bad_shard(struct arena *arena, const char *file, const char *what)
{
    const char *text = arena_printf(arena, "%s: %s", file, what);

    return text ? text : "out of memory";
}

/* Read the line `{"canary":…,"cells":[`. The options need not agree, because 2m is also 120s. */
static const char *read_head(struct arena *arena, const char *file, const char *text,
                             struct shard_text *s)
{
    const char *end = strchr(text, '\n'), *shard = NULL, *slash, *behind, *options;
    struct strbuf whole = STRBUF_INIT;
    cJSON *head = NULL;
    bool has_shard, readable;

    *s = (struct shard_text){.file = file, .head = text, .shards = 1};
    if (end) {
        strbuf_add(&whole, text, (size_t)(end - text));
        strbuf_adds(&whole, "]}");
        head = json_parse(strbuf_str(&whole), whole.len, NULL);
    }
    strbuf_release(&whole);
    if (!head || !json_get(head, "cells") || json_int(head, "cellCount", -1) < 0) {
        json_free(head);
        return bad_shard(arena, file, "not the JSON of a sweep");
    }
    s->cells = json_int(head, "cellCount", 0);
    shard = json_str(head, "shard");
    slash = shard ? strchr(shard, '/') : NULL;
    if (slash && (!num_parse_int(shard, (size_t)(slash - shard), &s->shard) ||
                  !num_parse_int(slash + 1, strlen(slash + 1), &s->shards)))
        slash = NULL;
    has_shard = shard != NULL;
    readable = slash && s->shard >= 0 && s->shard < s->shards;
    json_free(head);
    if (has_shard && !readable)
        return bad_shard(arena, file, "cannot read which shard this is");
    behind = strstr(text, has_shard ? ",\"shard\":" : ",\"cells\":[");
    if (!behind || behind > end)
        return bad_shard(arena, file, "not the JSON of a sweep");
    s->head_len = (size_t)(behind - text);
    options = strstr(text, ",\"modelOptions\":");
    s->same_len = options && options < behind ? (size_t)(options - text) : s->head_len;
    s->at = end + 1;
    return NULL;
}

static const char *check_shards(struct arena *arena, const struct shard_text *s, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (s[i].same_len != s[0].same_len || memcmp(s[i].head, s[0].head, s[0].same_len) != 0 ||
            s[i].shards != s[0].shards)
            return bad_shard(arena, s[i].file, "from a different sweep than the first file");
        for (size_t k = 0; k < i; k++)
            if (s[k].shard == s[i].shard)
                return bad_shard(arena, s[i].file, "this shard was given before");
    }
    if ((int64_t)count != s[0].shards)
        return arena_printf(arena, "%d of %d shards were given", (int)count, (int)s[0].shards);
    return NULL;
}

const char *whatif_merge(struct strbuf *out, struct arena *arena, const char *const *files,
                         const char *const *texts, size_t count)
{
    struct shard_text *s = arena_alloc(arena, count * sizeof *s);
    const char *error = s ? NULL : "out of memory";

    for (size_t i = 0; i < count && !error; i++)
        error = read_head(arena, files[i], texts[i], &s[i]);
    if (!error)
        error = check_shards(arena, s, count);
    if (error)
        return error;
    strbuf_add(out, s[0].head, s[0].head_len);
    strbuf_adds(out, ",\"cells\":[\n");
    for (int64_t cell = 0; cell < s[0].cells; cell++) {
        struct shard_text *from = NULL;
        char want[40];
        int len = snprintf(want, sizeof want, "{\"cell\":%lld,", (long long)cell);

        for (size_t i = 0; i < count && !from; i++)
            if (s[i].shard == cell % s[0].shards)
                from = &s[i];
        size_t line = from ? strcspn(from->at, "\n") : 0;
        if (!from || strncmp(from->at, want, (size_t)len) != 0)
            return arena_printf(arena, "%s: cell %lld is missing", from ? from->file : files[0],
                                (long long)cell);
        size_t bare = from->at[line - 1] == ',' ? line - 1 : line;
        cJSON *read = json_parse(from->at, bare, NULL);
        json_free(read);
        if (!read)
            return arena_printf(arena, "%s: cell %lld is not JSON", from->file, (long long)cell);
        strbuf_add(out, from->at, bare);
        strbuf_adds(out, cell + 1 < s[0].cells ? ",\n" : "\n");
        from->at += line + (from->at[line] == '\n');
    }
    strbuf_adds(out, "]}\n");
    return NULL;
}
