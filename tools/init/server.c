/* tools/init/server.c — connect to the Prometheus that `init` asks. */
#include "tools/init/command.h"

#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "tools/args/login_args.h"
#include "tools/args/process.h"
#include "tools/client/cluster_prometheus.h"
#include "tools/client/metric_ask.h"

/*
 * Check whether this Prometheus address can go into the Canary. The operator cannot use a port that
 * is forwarded to localhost, and a password does not belong in a manifest.
 */
static bool suits_operator(struct arena *arena, const char *address)
{
    static const char *const local[] = {"localhost", "127.", "[::1]", "0.0.0.0"};
    const char *why;
    struct url url;

    if (url_parse(arena, address, &url, &why) != 0 || url.user)
        return false;
    for (size_t i = 0; i < sizeof local / sizeof *local; i++)
        if (text_starts(url.host, local[i]))
            return false;
    return true;
}

static bool has_password(struct arena *arena, const char *address)
{
    const char *why;
    struct url url;

    return url_parse(arena, address, &url, &why) == 0 && url.user;
}

int init_write_with_prometheus(struct init *in, struct app_wishes wishes)
{
    struct asking asking = {.arena = in->all.arena,
                            .metrics_server = args_get(in->args, "prometheus", NULL)};
    struct http_options options = proxies_of_environment();
    const char *why = "out of memory";
    struct prometheus server = {.clock = clock_real()};
    struct http_client *http;
    int rc = login_of(in->args, in->all.arena, &asking.login);

    if (rc != 0)
        return rc;
    rc = EXIT_WORLD;
    asking.tokens = tokens_new();
    server.provider = asking_server(&asking, &why);
    options.reach = HTTP_REACH_NO_LINK_LOCAL;
    server.http = http = http_client_curl_new_with(&options);
    wishes.prometheus = &server;
    if (suits_operator(in->all.arena, asking.metrics_server))
        wishes.prometheus_address = asking.metrics_server;
    wishes.has_password = has_password(in->all.arena, asking.metrics_server);
    if (asking.login.header_count > 0 || asking.login.token_file || wishes.has_password)
        wishes.login = &asking.login;
    if (server.provider && http)
        rc = init_write(in, &wishes);
    else
        fprintf(stderr, "coalmine init: cannot ask Prometheus: %s\n", why);
    if (http)
        http_client_curl_free(http);
    tokens_free(asking.tokens);
    return rc;
}

int init_write_in_cluster(struct init *in, const struct app_wishes *wishes)
{
    struct cluster_prometheus found;
    struct prometheus server = {.http = &found.http, .clock = clock_real()};
    struct app_wishes asked = *wishes;
    const char *why;
    int rc = EXIT_WORLD;

    if (cluster_prometheus_open(&found, in->args, in->all.arena))
        server.provider = asking_server(
            &(struct asking){.arena = in->all.arena, .metrics_server = found.url}, &why);
    asked.prometheus = &server;
    asked.prometheus_address = found.address;
    if (server.provider)
        rc = init_write(in, &asked);
    cluster_prometheus_close(&found);
    if (!server.provider || (in->prometheus_failed && !server.is_unavailable))
        return init_write(in, wishes);
    return rc;
}
