#include "tools/audit/history/past.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "adapters/base/chars.h"
#include "tools/args/flight_args.h"
#include "tools/args/process.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/http/url_text.h"
#include "adapters/metrics/query_window.h"
#include "adapters/store/history.h"
#include "engine/calendar.h"
#include "engine/hash.h"
#include "engine/num.h"
#include "sim/models/service.h"
#include "tools/audit/incident/incident_period.h"
#include "tools/audit/history/latency_bounds.h"
#include "tools/audit/history/stale.h"
#include "tools/audit/selectors/traefik_rules.h"
#include "tools/files/stated_service.h"

#define TYPICAL_RPS_MAX 1e6
#define SINCE_MAX_MS (366 * DAY_MS)
#define FRESH_MS DAY_MS /* a history that has ended less long ago is not fetched again */
#define LENGTH_KEY "seconds of the incident" /* the note that keeps TO */
/* An incident is fetched with the oldest deploy that may explain it, and the hour before that. */
#define LEAD_MS (INCIDENT_AGE_MS + INCIDENT_BEFORE_MS)
/* The period in its name begins so long before FROM. Up to 0.11, so did its history. */
#define NAMED_LEAD_MS (2 * INCIDENT_BEFORE_MS)

static int fail(const struct past *p, int code, const char *what)
{
    fprintf(stderr, "coalmine %s: %s\n", p->args->verb->name, what);
    return code;
}

static uint32_t days_of(const struct past *p)
{
    return (uint32_t)((p->server.since_ms + DAY_MS - 1) / DAY_MS);
}

/* ---- options ---- */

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

static ms_t incident_until_ms(const struct incident_time *t)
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
    s->until_ms = incident_until_ms(&p->incident);
    s->until_ms = s->until_ms < now_ms - PAST_SETTLED_MS ? s->until_ms : now_ms - PAST_SETTLED_MS;
    s->until_ms -= s->until_ms % MINUTE_MS;
    s->since_ms =
        s->until_ms - p->incident.from_ms + p->incident.from_ms % MINUTE_MS + LEAD_MS;
    return true;
}

/*
 * Return the name under which a server's URL is stored. A path may name a tenant, but also hold a
 * token, so only a hash of it is kept.
 */
static const char *name_server(struct arena *arena, const char *url)
{
    const char *host = strstr(url, "://"), *path = host ? strchr(host + 3, '/') : NULL, *name;
    struct strbuf text = STRBUF_INIT;

    url_text_add(&text, url, path ? (size_t)(path - url) : strlen(url));
    if (path && path[1])
        strbuf_addf(&text, "/#%08x", (uint32_t)fnv1a_64(FNV1A_64_INIT, path, strlen(path)));
    name = arena_strdup(arena, strbuf_str(&text));
    strbuf_release(&text);
    return name;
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
    p->address = name_tenant(arena, name_server(arena, p->asking.metrics_server), &p->asking.login);
    p->http_options.reach =
        args_has(p->args, "allow-link-local") ? HTTP_REACH_ANYWHERE : HTTP_REACH_NO_LINK_LOCAL;
    p->server.http = p->asking.http = http_client_curl_new_with(&p->http_options);
    p->asking.tokens = tokens_new();
    return p->asking.http && p->address ? 0 : fail(p, EXIT_WORLD, "out of memory");
}

static int use_found_server(struct past *p, struct arena *arena)
{
    p->asking = (struct asking){.args = p->args,
                                .clock = p->server.clock,
                                .metrics_server = p->found.url,
                                .one_server = true,
                                .anonymous = true};
    p->address = name_server(arena, p->found.url);
    p->server.http = &p->found.http;
    return p->address ? 0 : fail(p, EXIT_WORLD, "out of memory");
}

static int make_typical(struct past *p, struct arena *arena)
{
    const char *rps = args_get(p->args, "rps", NULL);
    struct service_traits t = service_typical();

    stated_service_of_config(p->args, &p->stated);
    t.rps = p->stated.rps_from ? p->stated.rps : t.rps;
    t.scrape_ms = healthy_scrape_ms(&p->stated);
    if (rps && (!num_parse(rps, strlen(rps), &t.rps) || !(t.rps > 0 && t.rps <= TYPICAL_RPS_MAX)))
        return usage_error(p->args, "--rps=%s: must be a number above 0, up to 1000000", rps);
    if (rps) {
        p->stated.rps_from = "--rps";
        p->stated.rps_is_of_config = false;
    }
    p->stated.rps = t.rps;
    p->typical_text =
        arena_printf(arena,
                     "%g req/s, %g%% of the peak at night, %g%% errors, and about %g%% more in "
                     "%g%% of the minutes; p99 %g ms; scrape interval %ds",
                     t.rps, 100 * t.night, 100 * t.errors, 100 * t.stumble_errors,
                     100 * t.stumble_share, t.p99_ms, (int)(t.scrape_ms / 1000));
    if (!p->typical_text || service_history(&p->typical, &t, 1, days_of(p)) != 0)
        return fail(p, EXIT_WORLD, "out of memory");
    return 0;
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
        return fail(p, EXIT_WORLD, error);
    /* From now on the file is whole, and free for others, whenever the fetch is interrupted. */
    return store_commit(p->store) == 0 ? 0 : fail(p, EXIT_WORLD, store_error(p->store));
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
        return p->kind == PAST_TYPICAL ? make_typical(p, arena) : 0;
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
        !has_histories(p->path, name_server(arena, p->found.url))) {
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

/* ---- adding ---- */

static struct history_label label_of(struct whatif_setup *s, const struct primary_series *series)
{
    const struct spec *spec = &s->source.canary.spec;

    return (struct history_label){arena_printf(s->arena, "%s/%s", spec->ns, spec->name),
                                  series->key, "", ""};
}

static ms_t named_length_ms(const struct past *p)
{
    return p->server.since_ms - (past_has_incident(p) ? LEAD_MS - NAMED_LEAD_MS : 0);
}

/* Return the label under which the history of the requested period is stored. */
static struct history_label label_to_keep(const struct past *p, struct whatif_setup *s,
                                          const struct primary_series *series)
{
    struct history_label label = label_of(s, series);

    if (past_has_incident(p) && label.canary)
        label.canary = history_name_of_period(
            s->arena, label.canary, p->server.until_ms - named_length_ms(p), p->server.until_ms);
    return label;
}

static cJSON *survey_of(sqlite3 *db, struct whatif_setup *s, const struct history_label *label,
                        const struct primary_series *series)
{
    const char *text = history_note_get(db, s->arena, label->canary, series->own_key);

    return text ? json_parse(text, strlen(text), NULL) : NULL;
}

static bool takes_all_clusters(const struct past *p)
{
    return strchr(args_get(p->args, "metrics-label", ""), '*') != NULL;
}

/* Return the NAME=VALUE that narrows the histories, or NULL. */
static const char *metrics_label(const struct past *p)
{
    return takes_all_clusters(p) ? NULL : args_get(p->args, "metrics-label", NULL);
}

static bool is_kept(const struct past *p, struct whatif_setup *s,
                    const struct primary_series *series)
{
    const struct fetch_server *want = &p->server;
    struct history_label label = label_to_keep(p, s, series);
    cJSON *survey = survey_of(store_database(p->store), s, &label, series);
    const bool is_surveyed =
        survey && !json_get(survey, "whyNot") &&
        strcmp(json_text(survey, "metricsLabel"), or_default(metrics_label(p), "")) == 0;
    struct history h;
    ms_t length_ms, age_ms;

    json_free(survey);
    if (args_has(p->args, "refresh") || !is_surveyed ||
        history_get(store_database(p->store), s->arena, &label, false, &h) != 0 ||
        strcmp(label.server, p->address) != 0)
        return false;
    length_ms = h.count * h.step_ms;
    age_ms = want->until_ms - h.start_ms - length_ms;
    return length_ms <= want->since_ms && length_ms > named_length_ms(p) - h.step_ms &&
           age_ms >= 0 && age_ms < (args_has(p->args, "until") ? h.step_ms : FRESH_MS);
}

static bool has_a_mean(const struct history *h)
{
    for (uint32_t i = 0; h->has_means && i < h->count; i++)
        if (history_means(h)[i] > 0)
            return true;
    return false;
}

static const char *metrics_of(struct whatif_setup *s, const struct primary_series *series,
                              const struct history *h)
{
    const struct analysis_spec *a = &s->source.canary.spec.analysis;
    struct strbuf names = STRBUF_INIT;
    const char *text;

    for (uint32_t i = 0; i < a->metric_count && i < POLICY_METRICS_MAX; i++)
        if (series->reads_sum_beside[i]
                ? has_a_mean(h)
                : series->reads_errors[i] || (series->reads_latency[i] && h->bound_count > 0)) {
            strbuf_adds(&names, names.len > 0 ? "," : "");
            strbuf_add_json(&names, a->metrics[i].name, strlen(a->metrics[i].name));
        }
    text = arena_printf(s->arena, "[%s]", strbuf_str(&names));
    strbuf_release(&names);
    return text;
}

static int fetch(struct past *p, struct whatif_setup *s, const struct primary_series *series,
                 cJSON *survey, struct history *ret_history, const char **reterr)
{
    const struct metric_spec *metrics[] = {series->of_errors, series->of_latency};
    const struct metric_provider *providers[] = {NULL, NULL};
    const struct primary_series of_canary = series_of_canary(s, series);
    struct primary_series of_service = *series;
    struct manifests files = s->manifests;
    int rc = 0;

    files.from = s->source.doc;
    p->asking.arena = s->arena;
    p->asking.files = &files;
    p->asking.spec = &s->source.canary.spec;
    for (int i = 0; i < 2 && rc == 0; i++)
        if (metrics[i] && (providers[i] = metric_source_of(&p->asking, metrics[i], reterr)) == NULL)
            rc = -ENODATA;
    p->asking.files = NULL;
    p->asking.spec = NULL;
    if (rc != 0)
        return rc;
    if (past_has_incident(p) && (s->versions = versions_new(s->arena)) == NULL)
        return -ENOMEM;
    traefik_rules_find(p->spool, s->arena, &of_service);
    return fetch_history(&p->server,
                         &(struct fetch_request){&of_service, providers[0], providers[1], survey,
                                                 s->versions, p->incident.from_ms, &of_canary,
                                                 metrics_label(p)},
                         s->arena, ret_history, reterr);
}

static struct history_label label_of_version(struct arena *arena, struct history_label label,
                                             const char *own_key, const char *replica_set)
{
    label.queries = or_abort(
        arena_printf(arena, "new version: %s\n%s", or_default(replica_set, "target"), own_key));
    return label;
}

static int put_versions(sqlite3 *db, const struct whatif_setup *s,
                        const struct history_label *service, const char *own_key, cJSON *survey)
{
    cJSON *names = build_list(NULL), *of_target = build_list(NULL);
    int rc = 0;

    for (uint32_t i = 0; rc == 0 && i < s->versions->count; i++) {
        const struct recorded_version *v = &s->versions->items[i];
        const struct history_label label =
            label_of_version(s->arena, *service, own_key, v->replica_set);

        build_append(names, build_str(v->replica_set));
        if (v->of_target)
            build_append(of_target, build_str(v->replica_set));
        rc = history_put(db, &label, &v->history);
    }
    build_set(survey, "versions", names);
    build_set(survey, "ofTarget", of_target);
    return rc;
}

/*
 * Store `h` and the histories of s->versions in the history file, and commit. After a fetch, also
 * store `survey`, the findings about the Canary's queries. `h` is NULL if there is no history;
 * `survey` then says why. Returns 0 or -EIO.
 */
static int keep(struct past *p, const struct whatif_setup *s, const struct history_label *label,
                const struct history *h, const char *own_key, cJSON *survey)
{
    sqlite3 *db = store_database(p->store);
    int rc = h && s->versions ? put_versions(db, s, label, own_key, survey) : 0;
    char *text = json_print(survey);

    if (!text)
        rc = -ENOMEM;
    if (rc == 0 && h)
        rc = history_put(db, label, h);
    if (rc == 0 && p->kind == PAST_FETCHED)
        rc = history_note_put(db, label->canary, own_key, text);
    free(text);
    return rc == 0 && store_commit(p->store) == 0 ? 0 : -EIO;
}

/*
 * Store the incident's length as a note, if the user gave an end. The history's name only tells
 * when the incident began.
 */
static void keep_length(struct past *p, struct arena *arena, const char *name)
{
    const ms_t length_ms =
        p->incident.to_ms - p->incident.from_ms / MINUTE_MS * MINUTE_MS;

    if (name && length_ms > 0) /* a file that cannot be written fails at the next commit */
        (void)history_note_put(store_database(p->store), name, LENGTH_KEY,
                               or_abort(arena_printf(arena, "%lld", (long long)length_ms / 1000)));
}

/*
 * Check whether `fetched` has less data of the incident than the stored history, and warn if so.
 * That happens because servers drop old samples.
 */
static bool would_lose_incident(const struct past *p, struct arena *arena,
                                struct history_label label, const struct history *fetched)
{
    struct history kept;
    bool loses;

    if (!past_has_incident(p) ||
        history_get(store_database(p->store), arena, &label, true, &kept) != 0)
        return false;
    loses = !fetched || backtest_data_ms(fetched) < backtest_data_ms(&kept);
    history_release(&kept);
    if (loses)
        fprintf(stderr,
                "coalmine %s: warning: the server has less of this incident than %s, so the kept "
                "history is used\n",
                p->args->verb->name, p->path);
    return loses;
}

int past_add(struct past *p, struct whatif_setup *s, const struct primary_series *series,
             struct why_not *reterr)
{
    struct history_label label = label_to_keep(p, s, series);
    struct history h = {0};
    int rc = label.canary ? 0 : -ENOMEM;
    cJSON *survey;

    if (!p->store || (p->kind == PAST_FETCHED && !*series->key))
        return 0;
    if (rc == 0 && p->kind == PAST_FETCHED && is_kept(p, s, series)) {
        keep_length(p, s->arena, label.canary);
        p->reused++;
        return 0;
    }
    survey = build_object(NULL);
    if (rc == 0 && p->kind == PAST_GENERATED) {
        uint64_t seed = fnv1a_64(FNV1A_64_INIT, label.canary, strlen(label.canary));
        struct service_traits traits = service_random(seed);

        label.queries = "";
        rc = service_history(&h, &traits, seed, days_of(p));
    } else if (rc == 0) {
        rc = fetch(p, s, series, survey, &h, &reterr->text);
        if ((rc == 0 || rc == -ENOENT) && !past_has_incident(p) &&
            stale_survey(p, s, series, rc == 0 ? &h : NULL, survey, &reterr->text) != 0)
            rc = -EIO;
        label.metrics = metrics_of(s, series, &h);
        label.server = p->address;
    }
    if (rc == 0)
        keep_length(p, s->arena, label.canary);
    if ((rc == 0 || rc == -ENOENT) &&
        would_lose_incident(p, s->arena, label, rc == 0 ? &h : NULL)) {
        json_free(survey);
        history_release(&h);
        p->reused++;
        return 0;
    }
    if (rc == -ENOENT) {
        reterr->obstacle = OBSTACLE_NO_SERIES;
        rc = -ENODATA;
    }
    if (rc == -ENODATA) {
        build_set(survey, "whyNot", build_str(reterr->text));
        build_set(survey, "whyNotCode", build_str(obstacle_code(reterr->obstacle)));
    }
    if ((rc == 0 || rc == -ENODATA) &&
        keep(p, s, &label, rc == 0 ? &h : NULL, series->own_key, survey) != 0) {
        reterr->obstacle = OBSTACLE_OTHER;
        reterr->text =
            arena_printf(s->arena, "%s: %s", p->path,
                         *store_error(p->store) ? store_error(p->store)
                                                : sqlite3_errmsg(store_database(p->store)));
        rc = -EIO;
    }
    json_free(survey);
    history_release(&h);
    p->added += rc == 0;
    if (rc == -ENOMEM || (rc != 0 && !reterr->text))
        reterr->text = "out of memory";
    return rc == 0 ? 0 : rc == -ENODATA ? EXIT_NO : EXIT_WORLD;
}

/* ---- reading ---- */

static bool is_same_file(const char *a, const char *b)
{
    struct stat x, y;

    return stat(a, &x) == 0 && stat(b, &y) == 0 && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

int past_begin_reading(struct past *p, sqlite3 *shared)
{
    char error[512];

    if (p->kind == PAST_TYPICAL)
        return 0;
    if (shared && is_same_file(p->path, sqlite3_db_filename(shared, "main"))) {
        p->db = shared;
        return 0;
    }
    p->owns_db = true;
    return store_open_read(p->path, &p->db, error, sizeof error) == 0 ? 0
                                                                      : fail(p, EXIT_INPUT, error);
}

int past_end_adding(struct past *p)
{
    int rc =
        p->store && store_commit(p->store) != 0 ? fail(p, EXIT_WORLD, store_error(p->store)) : 0;

    if (rc == 0 && p->kind == PAST_FETCHED && p->added + p->reused > 0)
        fprintf(stderr, "coalmine %s: history saved in %s: %zu fetched, %zu already there\n",
                p->args->verb->name, p->path, p->added, p->reused);
    store_close(p->store);
    p->store = NULL;
    return rc;
}

/*
 * Load into s->versions the history of each version that the member `versions` of `survey` names.
 * Returns 0, -EINVAL (missing or damaged) or -ENOMEM.
 */
static int load_versions(sqlite3 *db, struct whatif_setup *s, const struct history_label *service,
                         const char *own_key, const cJSON *survey)
{
    struct recorded_versions *all = s->versions = versions_new(s->arena);

    if (!all)
        return -ENOMEM;
    for (const cJSON *n = json_get(survey, "versions")->child;
         n && all->count < RECORDED_VERSIONS_MAX; n = n->next) {
        const char *name = or_abort(arena_strdup(s->arena, or_default(n->valuestring, "")));
        struct history_label label = label_of_version(s->arena, *service, own_key, name);
        struct history h;
        const int rc = history_get(db, s->arena, &label, true, &h);

        if (rc != 0)
            return rc == -ENOMEM ? rc : -EINVAL;
        all->items[all->count++] = (struct recorded_version){
            name, h, !*name || json_list_holds(json_get(survey, "ofTarget"), name)};
        if (h.start_ms != s->history.start_ms || h.step_ms != s->history.step_ms ||
            h.count != s->history.count)
            return -EINVAL;
    }
    return 0;
}

/*
 * Set `label` to the stored history for the incident. Prefer the one that was fetched for this
 * incident, even with other series. Otherwise take any that covers its time.
 */
static void find_filed_incident(const struct past *p, struct whatif_setup *s,
                                struct history_label *label, struct primary_series *series)
{
    const ms_t from_ms = p->incident.from_ms;
    struct history_label any = label_of(s, series);

    if (history_find_incident(p->db, s->arena, from_ms, NAMED_LEAD_MS, &any, &series->own_key))
        *label = any;
    else
        label->canary = or_default(history_name_around(p->db, s->arena, &any, from_ms,
                                                       from_ms - INCIDENT_BEFORE_MS,
                                                       incident_until_ms(&p->incident)),
                                   label->canary);
}

/*
 * Load the histories of the Canary's service and versions from the history file into `s`.
 * `*ret_survey` gets the stored findings about its queries, or NULL, even on failure. The caller
 * holds p->lock. Returns 0, -ENOENT, -EINVAL (damaged) or -ENOMEM.
 */
static int load(struct past *p, struct whatif_setup *s, const struct primary_series *series,
                struct history_label *ret_label, cJSON **ret_survey)
{
    struct primary_series kept = *series;
    int rc;

    *ret_label = label_to_keep(p, s, series);
    if (past_has_incident(p) && p->kind == PAST_FILED)
        find_filed_incident(p, s, ret_label, &kept);
    *ret_survey = survey_of(p->db, s, ret_label, &kept);
    s->versions = NULL;
    rc = history_get(p->db, s->arena, ret_label, true, &s->history);
    if (rc == 0 && json_get(*ret_survey, "versions"))
        rc = load_versions(p->db, s, ret_label, kept.own_key, *ret_survey);
    if (strcmp(kept.own_key, series->own_key) != 0) { /* it is about other queries */
        json_free(*ret_survey);
        *ret_survey = NULL;
    }
    return rc;
}

static const char *why_not_loaded(const struct past *p, struct arena *arena, int rc,
                                  const cJSON *survey)
{
    const char *why;

    if (rc == -ENOENT && json_str(survey, "whyNot"))
        why = arena_strdup(arena, json_str(survey, "whyNot"));
    else if (rc == -ENOENT)
        why = arena_printf(arena, "%s has no history of its queries; --prometheus fetches it",
                           p->path);
    else
        why = rc == -ENOMEM ? NULL : arena_printf(arena, "its history in %s is damaged", p->path);
    return why ? why : "out of memory";
}

/*
 * Return a message that the file only has histories of another period, or NULL if it has none of
 * these series at all. The caller holds the lock.
 */
static const char *why_other_period(const struct past *p, struct whatif_setup *s,
                                    const struct primary_series *series)
{
    const struct history_label label = label_of(s, series);
    struct strbuf period = STRBUF_INIT;
    ms_t from_ms, until_ms;
    const char *why;

    if (!history_newest_period(p->db, &label, &from_ms, &until_ms))
        return NULL;
    incident_time_add_period(&period, &p->incident, from_ms, until_ms);
    why = arena_printf(s->arena,
                       "%s has no history of that time; its newest is from %s, and --prometheus "
                       "fetches another",
                       p->path, strbuf_str(&period));
    strbuf_release(&period);
    return why;
}

/*
 * Mark a generated history's latency as not measured, so that it stops no good release. If the
 * latency of s->healthy was lowered to fit the Canary's bounds, scale the buckets down to match.
 */
static void assume_latency(const struct whatif_setup *s, struct history *h)
{
    const double factor =
        healthy_is_fitted(&s->healthy) ? healthy_latency_ms(&s->healthy, 0.99) / HEALTHY_P99_MS : 1;

    h->latency_is_assumed = true;
    for (uint32_t b = 0; b < h->bound_count; b++)
        h->bounds_ms[b] *= factor;
}

/*
 * Estimate each slot's mean latency from its buckets, and scale these means so that the overall
 * mean is `mean_ms`. Returns 0 or -ENOMEM.
 */
static int add_measured_mean(struct history *h, double mean_ms)
{
    const double of_buckets_ms = history_mean_ms(h, 0, h->count);
    const int rc = mean_ms > 0 && of_buckets_ms > 0 ? history_add_means(h) : 0;

    for (uint32_t i = 0; h->has_means && i < h->count; i++)
        history_set_mean(h, i, history_mean_ms(h, i, i + 1) * mean_ms / of_buckets_ms);
    return rc;
}

/*
 * Give the setup a generated history of a typical service, adjusted to the traffic and latency that
 * the Canary's MetricSeries has measured. Returns false if memory runs out.
 */
static bool use_typical(const struct past *p, struct whatif_setup *s)
{
    const struct healthy_service *known = &s->healthy;
    struct history *h = arena_alloc(s->arena, sizeof *h);
    struct service_traits t = service_typical();
    const bool knows_rps = known->rps_from && !known->rps_is_of_config && !args_has(p->args, "rps");
    const bool knows_latency = known->is_measured && healthy_latency_ms(known, 0.5) > 0;

    if (!h)
        return false;
    *h = p->typical;
    s->is_typical = true;
    if (knows_rps || knows_latency) {
        t.rps = known->rps < TYPICAL_RPS_MAX ? known->rps : TYPICAL_RPS_MAX;
        t.scrape_ms = p->typical.scrape_ms;
        t.median_ms = knows_latency ? healthy_latency_ms(known, 0.5) : t.median_ms;
        t.p99_ms = knows_latency ? healthy_latency_ms(known, 0.99) : t.p99_ms;
        t.stumble_slowdown = 1; /* nobody has measured slow minutes */
        if (service_history(&s->history, &t, 1, days_of(p)) != 0 ||
            add_measured_mean(&s->history, known->latency.mean_ms) != 0)
            return false;
        *h = s->history;
        whatif_note_healthy(&s->plan.notes, s->arena, known, NULL);
    }
    if (!knows_latency)
        assume_latency(s, h);
    whatif_use_history(s, h, "");
    return true;
}

/* Return the variant of the Canary's series that has this key, or SERIES_VARIANTS. */
static unsigned variant_of(const struct whatif_setup *s, const char *key)
{
    unsigned variant = 1;

    while (variant < SERIES_VARIANTS && strcmp(series_variant(s, variant).key, key) != 0)
        variant++;
    return variant;
}

/* Add notes on how the series of the loaded history, `key`, differ from the Canary's. */
static void note_other_series(struct whatif_setup *s, const char *key)
{
    const unsigned variant = variant_of(s, key);

    if (variant == SERIES_VARIANTS) {
        whatif_note(&s->plan.notes, s->arena, "the change of its series",
                    "the incident was kept before that edit, and is replayed as it was recorded; "
                    "--prometheus fetches it again");
        return;
    }
    if (variant & SERIES_OF_OTHER_PROFILE)
        whatif_note(&s->plan.notes, s->arena, "the history of the other profile's built-in queries",
                    NULL);
    if (variant & SERIES_WITH_STATUS)
        whatif_note(&s->plan.notes, s->arena, "a request without a status",
                    "the history was fetched without missing-status=failed; --prometheus "
                    "fetches it again");
    if (variant & SERIES_WITH_OLDER_MATCHERS)
        whatif_note(&s->plan.notes, s->arena, "the current selectors of its queries",
                    "an older version fetched the history, which may include other workloads; "
                    "--prometheus fetches it again");
    else if (variant & SERIES_OF_0_15)
        whatif_note(&s->plan.notes, s->arena, "the current selectors of its queries",
                    "an older version fetched the history, and may have counted other requests; "
                    "--prometheus fetches it again");
}

/* Check whether the files say that metric `m` asks `server`, which is named as by name_tenant(). */
static bool asks_server(const struct whatif_setup *s, const struct metric_spec *m,
                        const char *server)
{
    const char *url = s->source.canary.spec.metrics_server;
    struct manifests files = s->manifests;

    files.from = s->source.doc;
    if (m && m->template_name) {
        const struct document *d = metric_template_of(&files, m);

        url = d ? node_scalar(node_at(d->root, "spec", "provider", "address", NULL)) : NULL;
    }
    if (!m || !url)
        return false;
    server = arena_strndup(s->arena, server, strcspn(server, " "));
    for (int slash = 0; slash <= 1; slash++) { /* either URL may end with one */
        const int len = (int)strlen(url) - ends_with(url, "/");
        const char *tried = or_abort(arena_printf(s->arena, "%.*s%.*s", len, url, slash, "/"));

        if (is_same_text(name_server(s->arena, tried), server))
            return true;
    }
    return false;
}

/* Add what a recorded history from `server` shows about the Canary's metrics to the setup. */
static void apply_findings(const struct past *p, struct whatif_setup *s,
                           const struct primary_series *series, const cJSON *survey,
                           const char *server)
{
    const struct metric_spec *m = series->of_errors ? series->of_errors : series->of_latency;

    survey_apply(
        survey, series,
        (struct store_use){metrics_label(p), takes_all_clusters(p), asks_server(s, m, server)}, s);
    if (series->buckets && !series->sum && !series->times_natively)
        latency_bounds_blame_unreachable(s);
}

struct why_not past_load(struct past *p, struct whatif_setup *s,
                         const struct primary_series *series)
{
    struct history_label label;
    struct why_not why = {0};
    cJSON *survey;
    int rc;

    if (p->kind == PAST_TYPICAL)
        return use_typical(p, s) ? why : (struct why_not){OBSTACLE_OTHER, "out of memory"};
    pthread_mutex_lock(&p->lock);
    rc = load(p, s, series, &label, &survey);
    for (unsigned variant = 1; rc == -ENOENT && !survey && variant < SERIES_VARIANTS; variant++) {
        const struct primary_series other = series_variant(s, variant);

        rc = load(p, s, &other, &label, &survey);
    }
    if (rc == 0 && !survey && *label.queries && strcmp(label.queries, series->key) != 0) {
        /* An incident is found under any key, but its survey only under the key that it has. */
        const unsigned variant = variant_of(s, label.queries);

        if (variant < SERIES_VARIANTS && past_has_incident(p)) {
            const struct primary_series other = series_variant(s, variant);

            history_release(&s->history);
            rc = load(p, s, &other, &label, &survey);
        }
    }
    if (rc == 0 && *label.queries && strcmp(label.queries, series->key) != 0)
        note_other_series(s, label.queries);
    if (rc == -ENOENT && !survey && past_has_incident(p))
        why.text = why_other_period(p, s, series);
    if (rc == 0 && *label.queries && series->sum_beside && s->history.bound_count > 0 &&
        !s->history.has_means)
        p->lacks_means = true;
    pthread_mutex_unlock(&p->lock);
    if (rc == 0) {
        s->is_generated = !*label.queries;
        s->history.latency_is_assumed = s->is_generated;
        /* The same series may have been fetched for metrics with other names. */
        if (!s->is_generated && strcmp(label.queries, series->key) == 0)
            label.metrics = or_default(metrics_of(s, series, &s->history), label.metrics);
        whatif_use_history(s, &s->history, label.metrics);
        if (!s->is_generated)
            apply_findings(p, s, series, survey, label.server);
    } else if (!why.text) {
        why.obstacle = obstacle_of_code(json_str(survey, "whyNotCode"));
        why.text = why_not_loaded(p, s->arena, rc, survey);
    }
    json_free(survey);
    return why;
}

cJSON *past_survey(struct past *p, struct whatif_setup *s, const struct primary_series *series)
{
    const struct history_label label = label_of(s, series);
    cJSON *survey;

    pthread_mutex_lock(&p->lock);
    survey = p->db ? survey_of(p->db, s, &label, series) : NULL;
    pthread_mutex_unlock(&p->lock);
    return survey;
}

static const struct past_incident *
with_incident(struct arena *arena, const struct past_incident *list, ms_t from_ms, ms_t to_ms)
{
    struct past_incident *one = or_abort(arena_alloc(arena, sizeof *one));

    *one = (struct past_incident){list, {.from_ms = from_ms, .to_ms = to_ms}};
    return one;
}

const struct past_incident *past_list_incidents(struct past *p, struct whatif_setup *s)
{
    const char *canary = label_of(s, &(struct primary_series){0}).canary, *name = "";
    const struct past_incident *list = NULL;
    ms_t start_ms;

    pthread_mutex_lock(&p->lock);
    while (p->db &&
           (name = history_next_period(p->db, s->arena, canary, name, &start_ms)) != NULL) {
        const char *length = history_note_get(p->db, s->arena, name, LENGTH_KEY);
        const ms_t from_ms = start_ms + NAMED_LEAD_MS;
        double seconds;

        list = with_incident(s->arena, list, from_ms, 0);
        if (length && num_parse(length, strlen(length), &seconds) && seconds >= 1 &&
            1000 * seconds <= (double)INCIDENT_MAX_MS)
            list = with_incident(s->arena, list, from_ms, from_ms + 1000 * (ms_t)seconds);
    }
    pthread_mutex_unlock(&p->lock);
    return list;
}

int past_load_incident(struct past *p, struct whatif_setup *s, const struct primary_series *series,
                       const struct incident_time *time)
{
    struct past filed = {.kind = PAST_FILED, .db = p->db, .incident = *time};
    int rc = -ENOENT;

    pthread_mutex_lock(&p->lock);
    for (unsigned variant = 0; rc == -ENOENT && variant < SERIES_VARIANTS; variant++) {
        const struct primary_series tried = variant > 0 ? series_variant(s, variant) : *series;
        struct history_label label;
        cJSON *survey;

        rc = load(&filed, s, &tried, &label, &survey);
        json_free(survey);
    }
    pthread_mutex_unlock(&p->lock);
    if (rc != 0)
        return rc;
    for (uint32_t i = 0; i < POLICY_METRICS_MAX; i++)
        if (series->reads_sum_beside[i] && !has_a_mean(&s->history))
            whatif_add_metric(
                &s->metrics, s->arena,
                &(struct whatif_metric){.name = series->spec->analysis.metrics[i].name,
                                        .canary = series->spec->name,
                                        .ns = series->spec->ns,
                                        .why_not = "the history lacks the mean"});
    whatif_use_history(s, &s->history, "");
    return 0;
}

void past_end_reading(struct past *p)
{
    if (p->owns_db)
        sqlite3_close(p->db);
    p->db = NULL;
    p->owns_db = false;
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
