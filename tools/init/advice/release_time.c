#include "tools/init/advice/release_time.h"

#include "adapters/base/json_build.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "engine/request_waits.h"
#include "engine/store_wait.h"
#include "tools/init/policy/forecast.h"

/* Add a document to `files`, which has room for it. It goes into `ns`, unless that is NULL. */
static void add_document(struct manifests *files, struct document doc, const char *ns)
{
    manifest_settle(files->arena, doc.root, &(struct file_home){.place = "", .ns = ns}, NULL);
    files->items[files->count] = doc;
    if (manifest_add(&files->objects, &files->items[files->count], ""))
        files->count++;
}

/* Collect the objects that `init` writes, and the user's objects on which the pods depend. */
static struct manifests files_of(const struct app *app, struct arena *arena)
{
    const struct object *own[] = {app->deployment, app->autoscaler, app->service};
    const size_t own_count = sizeof own / sizeof own[0];
    struct manifests files = {.arena = arena, .objects.arena = arena};
    struct documents written = {0};
    struct strbuf text = STRBUF_INIT;
    struct diags unsaid;

    app_write(app, &text);
    diags_init(&unsaid, arena);
    (void)node_parse_all(arena, &unsaid, app->deployment->file,
                         or_abort(arena_strdup(arena, strbuf_str(&text))), text.len, NULL, &written);
    diags_release(&unsaid);
    strbuf_release(&text);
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
    const struct manifests files = files_of(app, arena);
    const struct document *canary = manifests_canary(&files, NULL, 0);
    struct healthy_release r = {0};

    if (canary)
        r = healthy_release_beyond(healthy_release_of(&files, canary, &options, NULL),
                                   forecast_schedule_ms(app, &app->analysis));
    r.pods_ms =
        healthy_release_is_slow(r) ? (r.pods_ms + MINUTE_MS / 2) / MINUTE_MS * MINUTE_MS : 0;
    arena_free(arena);
    return r;
}

/* Return the longest waits for requests, and for a late store at the first and the last step. */
static ms_t longest_waits_of(const struct spec *spec)
{
    const ms_t store_ms = store_may_delay(spec) ? store_wait_ms(spec, STORE_DELAY_MAX_MS) : 0;

    return request_waits_longest(spec, spec->analysis.threshold).ms + 2 * store_ms;
}

/* The same for the Canary that `init` writes. */
static ms_t longest_waits_ms(const struct app *app)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    struct arena *arena = or_abort(arena_new(0));
    const struct manifests files = files_of(app, arena);
    const struct document *doc = manifests_canary(&files, NULL, 0);
    struct canary canary;
    struct diags unsaid;
    ms_t ms = 0;

    diags_init(&unsaid, arena);
    if (doc && canary_read(arena, &unsaid, doc, &options, &canary) == 0)
        ms = longest_waits_of(&canary.spec);
    diags_release(&unsaid);
    arena_free(arena);
    return ms;
}

ms_t release_time_longest_ms(const struct app *app, struct healthy_release r)
{
    return most(forecast_limits_ms(app, &app->analysis), r.took_ms) + longest_waits_ms(app);
}

ms_t release_time_longest_with_metric_ms(const struct app *app, struct healthy_release r)
{
    struct app with_metric = *app;

    with_metric.judging.metrics = METRICS_BUILT_IN;
    return release_time_longest_ms(&with_metric, r);
}

void release_time_say_longest(struct strbuf *out, const struct app *app, struct healthy_release r)
{
    const struct analysis *a = &app->analysis;
    const int pods = (int)most(app->pods, 1);

    strbuf_adds(out, duration_text(release_time_longest_ms(app, r)).text);
    if (forecast_pods_ms(app, a) > 0 || r.pods_ms > 0)
        strbuf_addf(out, " with %d pod%s", pods, pods == 1 ? "" : "s");
}
