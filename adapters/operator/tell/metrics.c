/* The page at /metrics: the operator's own series, and those of Canaries from gauges.c. */
#include <stdlib.h>
#include <string.h>

#include "adapters/flight/flight.h"
#include "adapters/operator/tell/queues.h"

static void write_totals(const struct controller *o, struct strbuf *out)
{
    strbuf_adds(out, "# HELP flagger_canary_total Canaries known, by namespace\n"
                     "# TYPE flagger_canary_total gauge\n");
    for (size_t i = 0, count; i < o->jobs.count; i += count) {
        const char *ns = o->jobs.items[i]->ns;

        for (count = 1; i + count < o->jobs.count; count++) {
            if (strcmp(o->jobs.items[i + count]->ns, ns) != 0)
                break;
        }
        strbuf_addf(out, "flagger_canary_total{namespace=\"%s\"} %zu\n", ns, count);
    }
}

static void write_summary(struct strbuf *out, const char *name, const char *help,
                          const struct series_time *s)
{
    strbuf_addf(out, "# HELP %s %s\n# TYPE %s summary\n%s_sum %.6f\n%s_count %llu\n", name, help,
                name, name, s->sum, name, (unsigned long long)s->count);
}

static void write_api(const struct controller *o, struct strbuf *out)
{
    const struct kube_counts *n = kube_client_counts(o->o.kube);

    strbuf_adds(out, "# HELP coalmine_api_requests_total Requests sent to the API server\n"
                     "# TYPE coalmine_api_requests_total counter\n");
    for (unsigned v = 0; v < KUBE_VERB_COUNT; v++)
        strbuf_addf(out, "coalmine_api_requests_total{verb=\"%s\"} %llu\n",
                    kube_verb_name((enum kube_verb)v), (unsigned long long)n->requests[v]);
    strbuf_adds(out, "# HELP coalmine_api_failures_total Unexpected refusals, and lost answers\n"
                     "# TYPE coalmine_api_failures_total counter\n");
    for (unsigned v = 0; v < KUBE_VERB_COUNT; v++)
        strbuf_addf(out, "coalmine_api_failures_total{verb=\"%s\"} %llu\n",
                    kube_verb_name((enum kube_verb)v), (unsigned long long)n->failures[v]);
    strbuf_addf(out,
                "# HELP coalmine_api_lease_requests_total Of the requests, those on Leases\n"
                "# TYPE coalmine_api_lease_requests_total counter\n"
                "coalmine_api_lease_requests_total %llu\n",
                (unsigned long long)n->lease_requests);
}

static void write_flight(const struct controller *o, struct strbuf *out)
{
    struct flight_counts n;

    if (o->o.flight == NULL)
        return;
    flight_counts(o->o.flight, &n);
    strbuf_addf(out,
                "# HELP coalmine_flight_ticks_total Ticks in the flight record\n"
                "# TYPE coalmine_flight_ticks_total counter\ncoalmine_flight_ticks_total %llu\n"
                "# HELP coalmine_flight_dropped_total Ticks that could not be recorded\n"
                "# TYPE coalmine_flight_dropped_total counter\n"
                "coalmine_flight_dropped_total %llu\n"
                "# HELP coalmine_flight_bytes Size of the flight record\n"
                "# TYPE coalmine_flight_bytes gauge\ncoalmine_flight_bytes %llu\n",
                (unsigned long long)n.ticks, (unsigned long long)n.dropped,
                (unsigned long long)n.bytes);
}

static void write_head(const struct controller *o, struct strbuf *out)
{
    strbuf_addf(out,
                "# HELP flagger_info Version and default provider\n# TYPE flagger_info gauge\n"
                "flagger_info{version=\"%s\",mesh_provider=\"%s\"} 1\n",
                o->o.version, o->o.mesh_provider);
    write_totals(o, out);
}

/* Write the operator's own series. */
static void write_own(const struct controller *o, uint64_t slept, struct strbuf *out)
{
    strbuf_addf(out,
                "# HELP coalmine_specs Specs held decoded, of canaries under way\n"
                "# TYPE coalmine_specs gauge\ncoalmine_specs %llu\n"
                "# HELP coalmine_configs Checksums kept of ConfigMaps and Secrets\n"
                "# TYPE coalmine_configs gauge\ncoalmine_configs %llu\n",
                (unsigned long long)o->spec_count, (unsigned long long)o->cluster.memo_count);
    strbuf_adds(out, "# HELP coalmine_asks_total What the engine asked for\n"
                     "# TYPE coalmine_asks_total counter\n");
    for (unsigned k = ASK_LOAD; k < ASK_KIND_COUNT; k++) {
        if (o->tell->figures.asks[k])
            strbuf_addf(out, "coalmine_asks_total{ask=\"%s\"} %llu\n",
                        ask_kind_name((enum ask_kind)k),
                        (unsigned long long)o->tell->figures.asks[k]);
    }
    strbuf_addf(out,
                "# HELP coalmine_ticks_total Ticks run\n# TYPE coalmine_ticks_total counter\n"
                "coalmine_ticks_total %llu\n"
                "# HELP coalmine_ticks_skipped_total Ticks of canaries at rest, skipped because "
                "nothing had changed\n# TYPE coalmine_ticks_skipped_total counter\n"
                "coalmine_ticks_skipped_total %llu\n",
                (unsigned long long)o->tell->figures.ticks, (unsigned long long)slept);
    write_summary(out, "coalmine_tick_seconds", "Time spent in ticks",
                  &o->tell->figures.tick_seconds);
    histogram_write(&o->tell->figures.tick_delay, "coalmine_tick_queue_seconds",
                    "How long after it was due a tick began", out);
    write_api(o, out);
    alert_queue_write(o, out);
    api_health_write(o, out);
    write_flight(o, out);
}

#define PIECE_BYTES ((size_t)64 << 10)

struct metrics_page {
    const struct controller *op;
    struct registry_reader series;
    struct sync_reader conditions;
    bool is_headed, is_in_registry;
    uint64_t slept;
};

struct metrics_page *metrics_open(struct controller *o, uint64_t slept)
{
    struct metrics_page *page = calloc(1, sizeof(*page));

    if (page == NULL)
        return NULL;
    page->op = o;
    page->slept = slept;
    page->is_in_registry = true;
    registry_reader_init(&page->series, &o->tell->registry);
    return page;
}

void metrics_page_free(struct metrics_page *page)
{
    if (page == NULL)
        return;
    registry_reader_release(&page->series);
    sync_reader_release(&page->conditions);
    free(page);
}

bool metrics_page_more(struct metrics_page *page, struct strbuf *out)
{
    const size_t enough = out->len + PIECE_BYTES;

    if (!page->is_headed)
        write_head(page->op, out);
    page->is_headed = true;
    if (page->is_in_registry && registry_read(&page->series, out, enough))
        return true;
    page->is_in_registry = false;
    if (sync_series_read(page->op, &page->conditions, out, enough))
        return true;
    write_own(page->op, page->slept, out);
    return false;
}

void metrics_forget(struct controller *o, const cJSON *canary, const char *ns)
{
    const char *target = canary_glance(canary).target_name;
    struct label labels[] = {{"name", target}, {"namespace", ns}};
    struct strbuf primary = STRBUF_INIT;

    if (!deviates(&o->o, FORGET_SERIES))
        return; /* Flagger keeps these series for ever */
    registry_forget(&o->tell->registry, "flagger_canary_status", labels, 2);
    registry_forget(&o->tell->registry, "flagger_canary_metric_analysis", labels, 2);
    registry_forget(&o->tell->registry, "coalmine_canary_metric_bound", labels, 2);
    registry_forget(&o->tell->registry, "flagger_canary_duration_seconds", labels, 2);
    registry_forget(&o->tell->registry, "flagger_canary_successes_total", labels, 2);
    registry_forget(&o->tell->registry, "flagger_canary_failures_total", labels, 2);
    strbuf_addf(&primary, "%s-primary", target);
    registry_forget(&o->tell->registry, "flagger_canary_weight",
                    (struct label[]){{"workload", target}, {"namespace", ns}}, 2);
    registry_forget(&o->tell->registry, "flagger_canary_weight",
                    (struct label[]){{"workload", strbuf_str(&primary)}, {"namespace", ns}}, 2);
    strbuf_release(&primary);
}
