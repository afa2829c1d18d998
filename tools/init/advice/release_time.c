#include "tools/init/advice/release_time.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "tools/init/policy/forecast.h"

#define AMPLE_RPS 1e9 /* no check waits for more requests */

/* Add a document to `files`, which has room for it. It goes into `ns`, unless that is NULL. */
static void add_document(struct manifests *files, struct document doc, const char *ns)
{
    manifest_settle(files->arena, doc.root, &(struct file_home){.place = "", .ns = ns}, NULL);
    files->items[files->count] = doc;
    if (manifest_add(&files->objects, &files->items[files->count], ""))
        files->count++;
}

/* Collect the objects of `yaml`, and the user's objects on which the Canary's pods depend. */
static struct manifests files_of(const struct app *app, struct arena *arena, const char *yaml)
{
    const struct object *own[] = {app->deployment, app->autoscaler, app->service};
    const size_t own_count = sizeof own / sizeof own[0];
    struct manifests files = {.arena = arena, .objects.arena = arena};
    struct documents written = {0};
    struct diags unsaid;

    diags_init(&unsaid, arena);
    (void)node_parse_all(arena, &unsaid, app->deployment->file, yaml, strlen(yaml), NULL, &written);
    diags_release(&unsaid);
    files.items = or_abort(arena_alloc(arena, (written.count + own_count) * sizeof *files.items));
    for (size_t i = 0; i < written.count; i++)
        add_document(&files, written.items[i], app->ns);
    for (size_t i = 0; i < own_count; i++) {
        cJSON *object = own[i] ? node_to_json(own[i]->root) : NULL;
        const struct document *copy = object ? document_of_json(arena, own[i]->file, object) : NULL;

        if (copy)
            add_document(&files, *copy, app->ns);
        json_free(object);
    }
    return files;
}

struct healthy_release release_time_simulate(const struct app *app)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    struct arena *arena = or_abort(arena_new(0));
    struct strbuf yaml = STRBUF_INIT;
    struct healthy_release r = {0};
    const struct document *canary;
    struct manifests files;

    app_write(app, &yaml);
    files = files_of(app, arena, strbuf_str(&yaml));
    canary = manifests_canary(&files, NULL, 0);
    if (canary)
        r = healthy_release_beyond(healthy_release_of(&files, canary, &options, NULL),
                                   forecast_ticks_ms(app, &app->analysis, AMPLE_RPS));
    r.pods_ms =
        healthy_release_is_slow(r) ? (r.pods_ms + MINUTE_MS / 2) / MINUTE_MS * MINUTE_MS : 0;
    strbuf_release(&yaml);
    arena_free(arena);
    return r;
}

void release_time_say_longest(struct strbuf *out, const struct app *app, struct healthy_release r)
{
    const struct analysis *a = &app->analysis;
    const int pods = (int)most(app->pods, 1);

    strbuf_adds(out, duration_text(most(forecast_longest_ms(app, a), r.took_ms)).text);
    if (forecast_pods_ms(app, a) > 0 || r.pods_ms > 0)
        strbuf_addf(out, " with %d pod%s", pods, pods == 1 ? "" : "s");
}
