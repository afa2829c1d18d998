/* Hosts that several Canaries take at one gateway: CM719. */
#include <stdlib.h>

#include "tools/check/cross/cross.h"
#include "adapters/manifest/hosts.h"

/* ---- reading ---- */

struct reading {
    struct cross *x;
    uint32_t line_base;
};

static void add_claim(void *ctx, uint64_t key, const char *name, const struct node *host)
{
    const struct reading *r = ctx;
    struct check_claim claim = {.key = key,
                                .canary = (uint32_t)r->x->canaries.count,
                                .line = host->line + r->line_base,
                                .col = host->col > UINT16_MAX ? UINT16_MAX : (uint16_t)host->col};

    (void)name;
    if (!check_is_variable(host))
        cross_push(r->x, &r->x->claims, &claim);
}

void cross_read_hosts(struct cross *x, const struct canary_view *v, uint32_t line_base)
{
    struct reading r = {x, line_base};

    hosts_claimed(v->service, v->provider, v->ns, add_claim, &r);
}

/* ---- the check ---- */

static int compare_claims(const void *a, const void *b)
{
    const struct check_claim *x = a, *y = b;

    if (x->key != y->key)
        return x->key < y->key ? -1 : 1;
    return x->canary != y->canary ? (x->canary < y->canary ? -1 : 1)
           : x->line != y->line   ? (x->line < y->line ? -1 : 1)
                                  : 0;
}

void cross_check_hosts(struct pass *p)
{
    struct check_claim *all = p->x->claims.items;
    const struct canary_record *canaries = p->x->canaries.items;

    if (p->x->claims.count > 1)
        qsort(all, p->x->claims.count, sizeof *all, compare_claims);
    for (size_t i = 1; i < p->x->claims.count; i++) {
        const struct canary_record *a = &canaries[all[i - 1].canary], *b = &canaries[all[i].canary];
        enum severity severity;

        if (all[i].key != all[i - 1].key || (a->ns == b->ns && a->target == b->target) ||
            !cross_pair(p, CM719, (struct pair_side){&a->seat, a->flags & CANARY_APPLIED},
                        (struct pair_side){&b->seat, b->flags & CANARY_APPLIED}, &severity))
            continue;
        check_find_about(p->c, caused_by(cross_text(p->x, a->name)), severity, CM719, b->seat.file,
                         all[i].line, all[i].col, ".spec.service.hosts",
                         "give one of them another host, or each its own paths under "
                         "spec.service.match",
                         check_text(p->c,
                                    "Canary %s takes the same requests for this host at the same "
                                    "gateway: one of the two gets none",
                                    cross_text(p->x, a->name)));
    }
    free(all); /* the pairs that are looked at next need the room */
    p->x->claims = (struct array){.size = sizeof *all};
}
