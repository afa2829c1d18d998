/* tools/init/saved_series.c — the file of --save-series, with a document for each service. */
#include "tools/init/command.h"

#include <errno.h>

#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/init/export/series_file.h"

static const char *namespace_of(const struct init *in, const struct object *deployment)
{
    return deployment->ns ? deployment->ns : in->wanted.ns;
}

/* Return a service of the file, if the file has none of the chosen Deployments; or else NULL. */
static const char *find_other_service(const struct init *in, const char *text)
{
    const char *other = NULL;

    for (size_t i = 0; i < in->deployment_count; i++) {
        const struct object *d = in->deployments[i];

        other = series_file_find_other(in->all.arena, text, namespace_of(in, d), d->name);
        if (!other)
            break;
    }
    return other;
}

static void refuse_other_service(const struct init *in, const char *other)
{
    const struct object *d = in->deployments[0];
    const char *path = args_get(in->args, "save-series", NULL), *slash = strrchr(path, '/');
    struct strbuf text = STRBUF_INIT;

    strbuf_addf(&text, "coalmine init: --save-series: %s holds the series of ", path);
    quote_line(&text, other);
    strbuf_addf(&text, ", so it is not replaced\nhint: give each %s a file, such as %.*s",
                in->deployment_count > 1 ? "application" : "service",
                slash ? (int)(slash + 1 - path) : 0, path);
    if (is_same_text(strchr(other, '/') ? strchr(other, '/') + 1 : other, d->name)) {
        quote_line(&text, namespace_of(in, d));
        strbuf_addc(&text, '-');
    }
    quote_line(&text, d->name);
    strbuf_adds(&text, "-series.yaml; after a rename, delete the old file\n");
    (void)fputs(strbuf_str(&text), stderr);
    strbuf_release(&text);
}

int init_open_series(const struct init *in, const struct app_wishes *wishes, struct strbuf *file)
{
    const char *other;

    if (!wishes->prometheus)
        return usage_error(in->args, "--save-series needs a Prometheus: add --prometheus URL");
    if (in->series_file.bytes)
        strbuf_add(file, in->series_file.bytes, in->series_file.len);
    other = find_other_service(in, strbuf_str(file));
    if (other)
        refuse_other_service(in, other);
    return other ? EXIT_WORLD : EXIT_YES;
}

int init_series_failed(const struct app *app, int error, const char *why)
{
    fprintf(stderr, "coalmine init: cannot save the series of Deployment %s: %s\n",
            app->deployment->name, why);
    if (error != -EIO && !app->former)
        fputs("hint: to write the Canary anyway, leave out --save-series\n", stderr);
    return error == -EIO ? EXIT_WORLD : EXIT_INPUT;
}

int init_store_series(const struct init *in, const struct strbuf *file)
{
    const char *path = args_get(in->args, "save-series", NULL);

    if (file_rewrite(path, in->series_file, file))
        return EXIT_YES;
    fprintf(stderr, "coalmine init: cannot write %s: %s\n", path, file_write_problem(errno));
    return EXIT_WORLD;
}
