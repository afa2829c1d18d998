#include "tools/audit/fetch/fetching.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/metrics/providers/matrix.h"
#include "adapters/metrics/providers/retry.h"
#include "engine/num.h"

#define PIECE_POINTS 10000u /* Prometheus answers 11,000 at most */
#define PIECE_BUCKETS 2880u /* a histogram has many series */
#define PIECE_MIN_MS 3600000
#define TIMEOUT_MS 60000

/* ---- answers ---- */

void fetching_drop_rows(struct fetching *f)
{
    while (f->row_count > 0)
        free(f->rows[--f->row_count].values);
}

static bool is_same_bound(double a, double b)
{
    return a == b || (num_is_nan(a) && num_is_nan(b));
}

static float *row_of(struct fetching *f, double le)
{
    struct audit_row *row = &f->rows[f->row_count];

    for (uint32_t k = 0, i = f->last_row; k < f->row_count; k++, i = (i + 1) % f->row_count)
        if (i < f->row_count && is_same_bound(f->rows[i].le, le)) {
            f->last_row = i;
            return f->rows[i].values;
        }
    if (f->row_count == HISTORY_BOUNDS_MAX + 1) {
        f->rc = -E2BIG;
        return NULL;
    }
    *row = (struct audit_row){le, malloc(f->count * sizeof *row->values)};
    if (!row->values) {
        f->rc = -ENOMEM;
        return NULL;
    }
    for (uint32_t i = 0; i < f->count; i++)
        row->values[i] = NAN;
    f->last_row = f->row_count++;
    return row->values;
}

/*
 * Add a sample to the row of its bucket. Prometheus 3 writes le="1.0" where older versions wrote
 * "1", so a row may come as two series.
 */
static void on_sample(void *ctx, double le, int64_t at_ms, double value)
{
    struct fetching *f = ctx;
    int64_t i = (at_ms - f->first_ms + f->step_ms / 2) / f->step_ms;
    bool is_wanted = !f->series && i >= f->from && i < f->to && value >= 0 && value < COUNT_MAX;
    float *row = is_wanted ? row_of(f, le) : NULL;

    if (row)
        row[i] = (isnan(row[i]) ? 0 : row[i]) + (float)value;
}

static void keep_series(struct fetching *f, const struct http_response *r)
{
    cJSON *json = json_parse(r->body, r->body_len, NULL);
    cJSON *result = json_get(json_get(json, "data"), "result");

    while (cJSON_IsArray(result) && result->child)
        cJSON_AddItemToArray(f->series, cJSON_DetachItemViaPointer(result, result->child));
    json_free(json);
}

static const char *way_out(int status)
{
    if (status == 401 || status == 403)
        return "; --metrics-header sends a tenant's header, and --metrics-token-file a token";
    return status < 400 ? "; credentials follow no redirect, so give the final address" : "";
}

static const char *refusal_of(struct arena *arena, const struct http_response *r)
{
    cJSON *json = json_parse(r->body, r->body_len, NULL);
    const char *said = json_str_or(json, "error", r->body);
    const size_t len = strcspn(said, "\n") < 200 ? strcspn(said, "\n") : 200;
    const char *text = arena_printf(arena, "the server answers %d%s%.*s%s", r->status,
                                    len > 0 ? ": " : "", (int)len, said, way_out(r->status));

    json_free(json);
    return text;
}

/* Remove the query string from the URL in an HTTP client's error, where it hides the cause. */
static const char *without_query(struct arena *arena, const char *error)
{
    const char *query = strstr(error, "?query="), *end = query ? strchr(query, '"') : NULL;

    return end ? arena_printf(arena, "%.*s%s", (int)(query - error), error, end) : error;
}

/* ---- requests ---- */

enum piece_end { PIECE_READ, PIECE_TOO_LARGE, PIECE_LATER, PIECE_FAILED };

static enum piece_end end_of_refusal(const struct http_response *r)
{
    if (retry_is_asked_for(r))
        return PIECE_LATER;
    if (r->status == 400 || r->status == 413 || r->status == 422 || r->status >= 500)
        return PIECE_TOO_LARGE;
    return PIECE_FAILED;
}

/*
 * Send one range query for the time steps [f->from, f->to), and then pause for half the time that
 * it took. PIECE_LATER means that the caller should retry; the delay before that retry is already
 * over.
 */
static enum piece_end ask_piece(struct fetching *f, const char *query, int retries)
{
    const struct clock *clock = f->server->clock;
    const struct metric_range range = {f->first_ms + f->from * f->step_ms,
                                       f->first_ms + (f->to - 1) * f->step_ms, f->step_ms};
    struct http_response r;
    int64_t began_ms = clock->mono_ms(clock->self), took_ms;
    enum piece_end end = PIECE_FAILED;

    f->error = metric_provider_range_response(f->provider, f->server->http, clock, query, &range,
                                              TIMEOUT_MS, f->arena, &r);
    took_ms = clock->mono_ms(clock->self) - began_ms;
    f->server->answered = f->server->answered || !f->error;
    f->server->is_down = f->error != NULL;
    if (f->error) {
        f->error = without_query(f->arena, f->error);
        end = !f->server->answered    ? PIECE_FAILED
              : took_ms >= TIMEOUT_MS ? PIECE_TOO_LARGE
                                      : PIECE_LATER;
    } else if (r.truncated) {
        f->error = "the answer is too large";
        end = PIECE_TOO_LARGE;
    } else if (r.status >= 300) {
        f->error = refusal_of(f->arena, &r);
        end = end_of_refusal(&r);
        f->server->is_down = end == PIECE_LATER;
    } else {
        f->error = matrix_read(r.body, r.body_len, on_sample, f);
        if (f->error && http_response_is_page(&r))
            f->error = HTTP_PAGE_WORDS;
        if (!f->error && f->series)
            keep_series(f, &r);
        end = f->error ? PIECE_FAILED : PIECE_READ;
    }
    if (end == PIECE_LATER && !retry_wait(clock, &r, retries))
        end = PIECE_FAILED;
    http_response_release(&r);
    clock->sleep_ms(clock->self, took_ms / 2);
    return end;
}

/*
 * Run a range query for the time steps [from, to), split into shorter ranges that shrink until the
 * server accepts them. The next query of this kind tries ranges twice as long, since it may have
 * fewer series.
 */
int fetching_ask_part(struct fetching *f, const char *query, enum fetch_query kind, uint32_t from,
                      uint32_t to)
{
    uint32_t *accepted = &f->server->accepted[kind];
    uint32_t piece = kind == FETCH_BUCKETS ? PIECE_BUCKETS : PIECE_POINTS;
    int retries = 0;

    if (*accepted > 0 && *accepted < f->count && 2 * *accepted < piece)
        piece = *accepted *= 2;
    if (!query)
        return -ENOMEM;
    for (f->from = from; f->from < to && f->rc == 0;) {
        enum piece_end end;

        f->to = to - f->from > piece ? f->from + piece : to;
        end = ask_piece(f, query, retries);
        if (end == PIECE_READ) {
            f->from = f->to;
            retries = 0;
        } else if (end == PIECE_TOO_LARGE && f->to - f->from > 1 &&
                   (f->to - f->from) * f->step_ms > PIECE_MIN_MS) {
            piece = *accepted = (f->to - f->from) / 2;
        } else if (end == PIECE_LATER) {
            retries++;
        } else {
            return -EIO;
        }
    }
    if (f->rc == -E2BIG)
        f->error =
            arena_printf(f->arena, "its histogram has more than %d buckets", HISTORY_BOUNDS_MAX);
    return f->rc == -E2BIG ? -ENODATA : f->rc;
}

int fetching_ask(struct fetching *f, const char *query, enum fetch_query kind)
{
    fetching_drop_rows(f);
    return fetching_ask_part(f, query, kind, 0, f->count);
}

int fetching_survive_refusal(struct fetching *f, int rc)
{
    if (rc != -EIO)
        return rc;
    /* If the server is down, the next query fails too, and ends the fetch. */
    f->counted.refusal = f->error;
    f->error = NULL;
    return 0;
}

/* ---- probes ---- */

void fetching_use_probes(struct fetching *f)
{
    fetching_drop_rows(f);
    f->step_ms = (f->server->since_ms / PROBES / MINUTE_MS + 1) * MINUTE_MS;
    f->count = (uint32_t)(f->server->since_ms / f->step_ms);
    f->first_ms = f->server->until_ms - (f->count - 1) * f->step_ms;
}

long long fetching_whole_step_s(const struct fetching *f)
{
    return (f->step_ms > PROBE_MS ? f->step_ms : PROBE_MS) / 1000;
}

int fetching_probe(struct fetching *f, const char *selector, bool whole_steps,
                   struct probes *ret_probes)
{
    struct probes p = {0};
    int rc;

    fetching_use_probes(f);
    rc = fetching_ask(f,
                      arena_printf(f->arena, "max(count_over_time(%s[%llds]))", selector,
                                   whole_steps ? fetching_whole_step_s(f) : PROBE_MS / 1000),
                      FETCH_PROBE);
    p.first_ms = f->first_ms;
    p.step_ms = f->step_ms;
    p.first_seen = p.count = f->count;
    for (uint32_t i = p.count; rc == 0 && f->row_count > 0 && i-- > 0;)
        if (f->rows[0].values[i] > 0) {
            p.samples[i] = f->rows[0].values[i];
            p.first_seen = i;
        }
    *ret_probes = p;
    return rc;
}
