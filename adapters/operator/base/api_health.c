/* Track whether this process sees the Canaries. If it does not, it must not call itself ready. */
#include <string.h>

#include "adapters/operator/base/tick.h"

/* A broken watch recovers within seconds. Do not report such a short gap. */
#define BLINK_MS 5000

static void on_sight(void *ctx, const struct resource *r, bool sees)
{
    struct controller *o = ctx;

    if (strcmp(r->plural, "canaries") != 0)
        return;
    if (!sees && o->cluster.blind_ms == 0) {
        o->cluster.blind_ms = op_now_ms(o) > 0 ? op_now_ms(o) : 1;
        o->cluster.blind_wall_ms = o->o.clock->wall_ms(o->o.clock->self);
    } else if (sees) {
        o->cluster.blind_ms = 0;
    }
}

void api_health_watch(struct controller *o)
{
    kube_client_on_sight(o->o.kube, on_sight, o);
}

bool operator_is_blind(const struct controller *o)
{
    return o->cluster.blind_ms != 0 && op_now_ms(o) - o->cluster.blind_ms > BLINK_MS;
}

void api_health_write(const struct controller *o, struct strbuf *out)
{
    strbuf_addf(out,
                "# HELP coalmine_blind_since_seconds Since when the Canaries are not seen, in "
                "seconds since 1970; 0: they are\n"
                "# TYPE coalmine_blind_since_seconds gauge\ncoalmine_blind_since_seconds %lld\n",
                o->cluster.blind_ms ? (long long)(o->cluster.blind_wall_ms / 1000) : 0LL);
}
