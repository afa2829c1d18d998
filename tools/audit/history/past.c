/* Choose the source of histories from the options, and open it. */
#include "tools/audit/history/past.h"

#include <sqlite3.h>
#include <string.h>

#include "adapters/metrics/promql/query_window.h"
#include "engine/hash.h"
#include "tools/args/flight_args.h"
#include "tools/args/process.h"
#include "tools/audit/history/past_parts.h"
#include "tools/audit/incident/incident_period.h"

#define SINCE_MAX_MS (366 * DAY_MS)

int past_fail(const struct past *p, int code, const char *what)
{
    fprintf(stderr, "coalmine %s: %s\n", p->args->verb->name, what);
    return code;
}

uint32_t past_days(const struct past *p)
{
    return (uint32_t)((p->server.since_ms + DAY_MS - 1) / DAY_MS);
}

bool past_takes_all_clusters(const struct past *p)
{
    return strchr(args_get(p->args, "metrics-label", ""), '*') != NULL;
}

const char *past_metrics_label(const struct past *p)
{
    return past_takes_all_clusters(p) ? NULL : args_get(p->args, "metrics-label", NULL);
}

static bool read_span(struct past *p)
{
    const char *since = args_get(p->args, "since", "30d");
    struct fetch_server *s = &p->server;

    s->clock = clock_real();
    s->since_ms = query_span_ms(since);
    if (s->since_ms < HOUR_MS || s->since_ms > SINCE_MAX_MS ||
        !strchr("smhdw", since[strlen(since) - 1]) || since[strspn(since, "0123456789smhdw")]) {
        usage_error(p->args, "--since=%s: must be a time from 1h to 366d, such as 30d", since);
        return false;
    }
    s->until_ms = s->clock->wall_ms(s->clock->self) - PAST_SETTLED_MS;
    if (strcmp(args_get(p->args, "until", "now"), "now") != 0 &&
        !flight_args_time(p->args, "until", &s->until_ms))
        return false;
    if (s->until_ms < s->since_ms + DAY_MS)
        return usage_error(p->args, "--until: that is too long ago"), false;
    s->until_ms -= s->until_ms % MINUTE_MS;
    return true;
}

ms_t past_incident_until_ms(const struct incident_time *t)
{
    const ms_t until_ms = t->from_ms + INCIDENT_AFTER_MS;

    return t->to_ms + MINUTE_MS > until_ms ? t->to_ms + MINUTE_MS : until_ms;
}

static bool read_incident(struct past *p, struct arena *arena)
{
    const char *text = args_get(p->args, "incident", ""), *wrong;
    struct fetch_server *s = &p->server;
    ms_t now_ms;

    s->clock = clock_real();
    now_ms = s->clock->wall_ms(s->clock->self);
    wrong = incident_time_read(arena, text, now_ms, &p->incident);
    if (wrong)
        return usage_error(p->args, "--incident=%s: %s", text, wrong), false;
    s->until_ms = past_incident_until_ms(&p->incident);
    s->until_ms = s->until_ms < now_ms - PAST_SETTLED_MS ? s->until_ms : now_ms - PAST_SETTLED_MS;
    s->until_ms -= s->until_ms % MINUTE_MS;
    s->since_ms =
        s->until_ms - p->incident.from_ms + p->incident.from_ms % MINUTE_MS + LEAD_MS;
    return true;
}

/*
 * Add a hash of the headers to a server's name, because tenants at one address differ in history.
 */
static const char *name_tenant(struct arena *arena, const char *server,
                               const struct server_login *login)
{
    uint64_t hash = FNV1A_64_INIT;

    for (size_t i = 0; i < login->header_count; i++)
        hash = fnv1a_64_text(fnv1a_64_text(hash, login->headers[i].name), login->headers[i].value);
    return server && login->header_count > 0
               ? arena_printf(arena, "%s #%08x", server, (uint32_t)hash)
               : server;
}

static int open_server(struct past *p, struct arena *arena)
{
    int rc;

    p->http_options = proxies_of_environment();
    p->asking = (struct asking){.args = p->args, .clock = p->server.clock, .one_server = true};
    p->asking.metrics_server = asking_address(p->args, "prometheus", "", arena);
    if (!p->asking.metrics_server)
        return EXIT_USAGE;
    rc = login_of(p->args, arena, &p->asking.login);
    if (rc != 0)
        return rc;
    p->address =
        name_tenant(arena, past_name_server(arena, p->asking.metrics_server), &p->asking.login);
    p->http_options.reach =
        args_has(p->args, "allow-link-local") ? HTTP_REACH_ANYWHERE : HTTP_REACH_NO_LINK_LOCAL;
    p->server.http = p->asking.http = http_client_curl_new_with(&p->http_options);
    p->asking.tokens = tokens_new();
    return p->asking.http && p->address ? 0 : past_fail(p, EXIT_WORLD, "out of memory");
}

static int use_found_server(struct past *p, struct arena *arena)
{
    p->asking = (struct asking){.args = p->args,
                                .clock = p->server.clock,
                                .metrics_server = p->found.url,
                                .one_server = true,
                                .anonymous = true};
    p->address = past_name_server(arena, p->found.url);
    p->server.http = &p->found.http;
    return p->address ? 0 : past_fail(p, EXIT_WORLD, "out of memory");
}

/* Check whether the file has a history from `server`, or from any source if that is NULL. */
static bool has_histories(const char *path, const char *server)
{
    char error[256];
    sqlite3 *db = NULL;
    bool any =
        path && store_open_read(path, &db, error, sizeof error) == 0 && history_any(db, server);

    sqlite3_close(db);
    return any;
}

static int open_file(struct past *p)
{
    char error[512];

    if (store_open(p->path, STORE_APPEND, &p->store, error, sizeof error) != 0)
        return past_fail(p, EXIT_WORLD, error);
    /* From now on the file is whole, and free for others, whenever the fetch is interrupted. */
    return store_commit(p->store) == 0 ? 0 : past_fail(p, EXIT_WORLD, store_error(p->store));
}

static int open_named(struct past *p, const struct args *args, struct arena *arena,
                      const char *otherwise)
{
    bool fetches = args_has(args, "prometheus"), generates = args_has(args, "generate");
    int rc;

    *p = (struct past){.args = args, .address = "", .lock = PTHREAD_MUTEX_INITIALIZER};
    p->path = args_get(args, "history", otherwise ? otherwise : PAST_FILE);
    p->kind = fetches                                                       ? PAST_FETCHED
              : generates                                                   ? PAST_GENERATED
              : args_has(args, "history") || has_histories(otherwise, NULL) ? PAST_FILED
                                                                            : PAST_TYPICAL;
    if (fetches && generates)
        return usage_error(args, "--prometheus and --generate exclude each other");
    if (p->kind != PAST_TYPICAL && args_has(args, "rps"))
        return usage_error(args, "--rps: a history has its own traffic");
    if (!(args_has(args, "incident") ? read_incident(p, arena) : read_span(p)))
        return EXIT_USAGE;
    if (p->kind == PAST_TYPICAL || p->kind == PAST_FILED)
        return p->kind == PAST_TYPICAL ? past_make_typical(p, arena) : 0;
    rc = fetches ? open_server(p, arena) : 0;
    return rc != 0 ? rc : open_file(p);
}

/* Refuse --since and --until if the histories come from a file. Returns 0 or an exit code. */
static int check_period(const struct past *p)
{
    if (p->kind == PAST_FILED && (args_has(p->args, "since") || args_has(p->args, "until")))
        return usage_error(p->args, "--since and --until need --prometheus: %s is taken as it is",
                           p->path);
    return 0;
}

int past_open(struct past *p, const struct args *args, struct arena *arena, const char *otherwise)
{
    const int rc = open_named(p, args, arena, otherwise);

    return rc != 0 ? rc : check_period(p);
}

int past_open_in_cluster(struct past *p, const struct args *args, struct arena *arena,
                         const char *otherwise)
{
    int rc = open_named(p, args, arena, otherwise);

    if (rc != 0)
        return rc;
    if (p->store || args_has(args, "history") || args_has(args, "rps") ||
        !cluster_prometheus_open(&p->found, args, arena))
        return check_period(p);
    /* The other server may be a long-term store, whose histories a fetch would replace. */
    if (p->kind == PAST_FILED && !args_has(args, "refresh") &&
        !has_histories(p->path, past_name_server(arena, p->found.url))) {
        fprintf(stderr,
                "coalmine %s: the histories in %s are from another source, and are used as they "
                "are; --refresh fetches new ones\n",
                args->verb->name, p->path);
        return check_period(p);
    }
    p->kind = PAST_FETCHED;
    rc = use_found_server(p, arena);
    return rc != 0 ? rc : open_file(p);
}

void past_release(struct past *p)
{
    store_close(p->store);
    past_end_reading(p);
    asking_release(&p->asking);
    cluster_prometheus_close(&p->found);
    tokens_free(p->asking.tokens);
    if (p->asking.http)
        http_client_curl_free(p->asking.http);
    history_release(&p->typical);
}
