#include "tools/scenario/service/histograms.h"

#include <string.h>

#include "adapters/metrics/promql/exporters.h"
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
    struct histograms h = {0};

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
