#include "tools/init/objects/skews.h"

#include "adapters/base/words.h"
#include "adapters/router/balancing.h"

static unsigned skews_of(const struct app *app)
{
    struct balancing b = {.arena = app->all->arena,
                          .ns = or_default(app->ns, ""),
                          .name = app->service_name,
                          .service = app->service ? app->service->root : NULL,
                          .deployment = app->deployment->root};

    if (app->port == NULL || b.name == NULL)
        return 0;
    balancing_add_all(&b, app->all, app->deployment);
    return balancing_skew_bits(&b);
}

bool app_suits_in_place(const struct app *app)
{
    return skews_of(app) == 0;
}

bool app_has_even_shares(const struct app *app)
{
    return (skews_of(app) & SKEWS_OF_SHARE) == 0;
}
