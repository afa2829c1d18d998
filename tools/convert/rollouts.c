/* Gives the Canary of a converted Rollout its new provider, as if the user had written it. */
#include <errno.h>

#include "adapters/yaml/yaml_edit.h"
#include "adapters/yaml/yaml_out.h"
#include "tools/argo/convert.h"
#include "tools/convert/convert.h"

/* Parse the first document of `text` into JSON. Returns NULL if that fails. */
static cJSON *parse(struct arena *arena, const struct strbuf *text)
{
    const struct node *root = text->failed ? NULL : yaml_read_map(arena, strbuf_str(text), NULL);

    return root ? node_to_json(root) : NULL;
}

static cJSON *change_provider(void *ctx, const struct argo_move *move)
{
    struct conversion *shared = ctx, c = *shared;
    const struct object *rollout = move->router.object;
    const struct object like = {.file = rollout->file, .place = rollout->place};
    struct strbuf before = STRBUF_INIT, after = STRBUF_INIT;
    cJSON *canary = NULL;

    c.rollout_router = move->router.node;
    c.made = move->objects;
    c.replaced_route = move->route;
    yaml_write(&before, move->objects->child);
    if (convert_canary(&c, like, 1, strbuf_str(&before), before.len, &after) == 0)
        canary = parse(c.all->arena, &after);
    shared->losses = c.losses;
    strbuf_release(&before);
    strbuf_release(&after);
    return canary;
}

int convert_rollouts(struct conversion *c, struct strbuf *out)
{
    struct argo_conversion a = {.provider = c->provider,
                                .gateway = c->gateway,
                                .change_provider = change_provider,
                                .ctx = c};
    const int code = argo_convert(c->all, &a);

    if (code == 0)
        strbuf_adds(out, strbuf_str(&a.out));
    strbuf_adds(c->talk, strbuf_str(&a.talk));
    c->losses += a.losses;
    strbuf_release(&a.out);
    strbuf_release(&a.talk);
    return code == 0 && out->failed ? -ENOMEM : code;
}
