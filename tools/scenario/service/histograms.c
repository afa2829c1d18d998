#include "tools/scenario/service/histograms.h"

#include <string.h>

#include "adapters/base/arena.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/query_meaning.h"
#include "engine/num.h"
#include "tools/scenario/service/known_series.h"

static bool lists_other_edge(const struct known_family *f, const struct proxy_buckets *defaults,
                             double unit_ms)
{
    double edge;

    if (!f || !f->labels || !f->values)
        return false;
    for (const char *const *le = known_values_of(f, "le"); le && *le; le++)
        if (num_parse(*le, strlen(*le), &edge) && num_is_finite(edge) &&
            !buckets_have_edge(defaults, edge * unit_ms))
            return true;
    return false;
}

struct histograms histograms_begin(const struct known_series *known)
{
    struct histograms h = {.known = known};

    for (const char **name = known ? known->names : NULL; name && *name; name++) {
        const struct exporter *e = exporter_of_series(*name);
        enum bucket_set set;

        /* Linkerd's buckets cannot be changed, and our list lacks some of them. */
        if (e && model_buckets_of(e->family, &set) && set != BUCKETS_LINKERD &&
            lists_other_edge(known_family_of(known, *name), &model_buckets[set], e->unit_ms))
            h.changed |= 1u << set;
    }
    return h;
}

void histograms_add(struct histograms *h, const char *family)
{
    enum bucket_set set;

    if (!model_buckets_of(family, &set) || set == BUCKETS_ENVOY) /* Istio has Envoy's edges */
        set = BUCKETS_ISTIO;
    h->read |= 1u << set;
}

enum bucket_set histograms_buckets(const struct histograms *h)
{
    for (enum bucket_set set = BUCKETS_ISTIO; h->read >> set; set++)
        if (h->read == 1u << set && !(h->changed & h->read))
            return set;
    return BUCKETS_ISTIO;
}

/* Returns NULL if the MetricSeries lists no edge of the series, or more than a model keeps apart.
 */
static const struct proxy_buckets *
listed_buckets(struct arena *arena, const struct known_series *known, const char *name)
{
    const struct known_family *f = known && name ? known_family_of(known, name) : NULL;
    const char *const *le = f ? known_values_of(f, "le") : NULL;
    struct proxy_buckets *b = le && *le ? arena_alloc(arena, sizeof *b) : NULL;
    double *edges = b ? arena_alloc(arena, MODEL_BUCKETS * sizeof *edges) : NULL;
    double unit_ms, edge;

    if (!edges)
        return NULL;
    unit_ms = f->unit_ms > 0 ? f->unit_ms : query_name_unit_ms(name);
    *b = (struct proxy_buckets){"your histogram", edges, 0};
    for (; *le && b->count < MODEL_BUCKETS; le++) {
        uint32_t at;

        if (!num_parse(*le, strlen(*le), &edge) || !num_is_finite(edge) || edge * unit_ms <= 0 ||
            buckets_have_edge(b, edge * unit_ms))
            continue;
        at = buckets_edges_up_to(b, edge * unit_ms);
        memmove(&edges[at + 1], &edges[at], (b->count++ - at) * sizeof *edges);
        edges[at] = edge * unit_ms;
    }
    return b->count > 0 && b->count < MODEL_BUCKETS ? b : NULL;
}

static bool have_same_edges(const struct proxy_buckets *a, const struct proxy_buckets *b)
{
    for (uint32_t i = 0; i < a->count; i++)
        if (!buckets_have_edge(b, a->bounds_ms[i]))
            return false;
    return a->count == b->count;
}

void histograms_add_series(struct histograms *h, struct arena *arena, const char *name)
{
    const struct proxy_buckets *b = listed_buckets(arena, h->known, name);

    if (!b || (h->listed && !have_same_edges(h->listed, b)))
        h->reads_others = true;
    else
        h->listed = b;
}

const struct proxy_buckets *histograms_listed(const struct histograms *h)
{
    return h->reads_others ? NULL : h->listed;
}
