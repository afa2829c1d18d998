#include "tools/audit/base/spool.h"

#include <pthread.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/manifest/document.h"
#include "adapters/metrics/providers/types.h"
#include "adapters/store/sql.h"
#include "tools/argo/convert.h"
#include "tools/scenario/service/known_series.h"

#define OBJECT_COLUMNS "(id INTEGER PRIMARY KEY, kind, ns, name, file, place, json, origin)"
#define IS_SCALER "kind IN ('HorizontalPodAutoscaler', 'ScaledObject')"
#define SCALED_NAME "json_extract(json, '$.spec.scaleTargetRef.name')"
#define RANKING "verdict DESC, excess DESC, false_rollbacks DESC, number"

static const char schema[] =
    "ATTACH ':memory:' AS memory; PRAGMA cache_size = -256; PRAGMA journal_mode = OFF; BEGIN;"
    "CREATE TABLE objects " OBJECT_COLUMNS "; CREATE INDEX by_name ON objects (kind, ns, name);"
    "CREATE TABLE memory.secrets " OBJECT_COLUMNS ";"
    "CREATE INDEX memory.secrets_by_name ON secrets (kind, ns, name);"
    "CREATE TABLE canaries (number INTEGER PRIMARY KEY, object UNIQUE, why_not, obstacle);"
    "CREATE TABLE results (number INTEGER PRIMARY KEY, verdict, excess, false_rollbacks, name,"
    " label, data, stops, misses, catches, detects, broken, change, failed, undone, caught, takes,"
    " false_alarms, pods, lack, remarks, details, figures, context, deploys, no_deploys, json);"
    "CREATE TABLE targets (ns, name, PRIMARY KEY (ns, name)) WITHOUT ROWID;"
    "CREATE INDEX by_namespace ON objects (ns);"
    "CREATE INDEX by_target ON objects (" SCALED_NAME ") WHERE " IS_SCALER ";"
    "CREATE INDEX ranking ON results (" RANKING ")";

struct spool {
    sqlite3 *db;
    pthread_mutex_t lock;
    const char *name, *ns;
    const char *file;   /* the last one that had a Canary; only compared */
    bool has_converted; /* ... and whether `convert` has written to it */
    char error[256];
};

enum origin_of_canary { WRITTEN, FIRST, CONVERTED };

/* ---- statements: the lock is held from begin() to end() ---- */

static void fail(struct spool *s, const char *why)
{
    if (!*s->error)
        snprintf(s->error, sizeof s->error, "its temporary file: %s", why);
}

static sqlite3_stmt *begin(struct spool *s, const char *sql)
{
    sqlite3_stmt *st = NULL;

    pthread_mutex_lock(&s->lock);
    if (sqlite3_prepare_v2(s->db, sql, -1, &st, NULL) != SQLITE_OK)
        fail(s, sqlite3_errmsg(s->db));
    return st;
}

static void bind_texts(sqlite3_stmt *st, int first, const char *const *texts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        sqlite3_bind_text(st, first + (int)i, texts[i], -1, SQLITE_STATIC);
}

static bool next_row(struct spool *s, sqlite3_stmt *st)
{
    int rc = *s->error ? SQLITE_DONE : sqlite3_step(st);

    if (rc != SQLITE_ROW && rc != SQLITE_DONE)
        fail(s, sqlite3_errmsg(s->db));
    return rc == SQLITE_ROW;
}

static void end(struct spool *s, sqlite3_stmt *st)
{
    sqlite3_finalize(st);
    pthread_mutex_unlock(&s->lock);
}

static void run(struct spool *s, sqlite3_stmt *st)
{
    next_row(s, st);
    end(s, st);
}

struct spool *spool_new(const char *name, const char *ns)
{
    struct spool *s = malloc(sizeof *s);

    if (!s)
        return NULL;
    *s = (struct spool){.lock = PTHREAD_MUTEX_INITIALIZER, .name = name, .ns = ns};
    if (sqlite3_open("", &s->db) != SQLITE_OK ||
        sqlite3_exec(s->db, schema, NULL, NULL, NULL) != SQLITE_OK)
        fail(s, sqlite3_errmsg(s->db));
    return s;
}

void spool_free(struct spool *s)
{
    if (s)
        sqlite3_close(s->db);
    free(s);
}

const char *spool_error(struct spool *s)
{
    return *s->error ? s->error : NULL;
}

/* ---- objects ---- */

static bool is_secret(const char *kind)
{
    return strcmp(kind, "Secret") == 0;
}

const struct resource *spool_application_kind(size_t index)
{
    static const struct resource gateways = {"gateway.networking.k8s.io", "v1", "gateways",
                                             "Gateway", false};
    static const struct resource traefik = {"traefik.io", "v1alpha1", "ingressroutes",
                                            "IngressRoute", false};
    static const struct resource rollouts = {"argoproj.io", "v1alpha1", "rollouts", "Rollout",
                                             false};
    static const struct resource *const kinds[] = {&RESOURCE_DEPLOYMENT,
                                                   &RESOURCE_SERVICE,
                                                   &RESOURCE_HPA,
                                                   &RESOURCE_SCALED_OBJECT,
                                                   &RESOURCE_INGRESS,
                                                   &RESOURCE_GATEWAY_V1_HTTPROUTE,
                                                   &RESOURCE_GATEWAY_V1_GRPCROUTE,
                                                   &RESOURCE_ISTIO_VIRTUAL_SERVICE,
                                                   &RESOURCE_CONTOUR_HTTPPROXY,
                                                   &RESOURCE_APISIX_ROUTE,
                                                   &RESOURCE_NAMESPACE,
                                                   &traefik,
                                                   &gateways,
                                                   &rollouts};

    return index < sizeof kinds / sizeof *kinds ? kinds[index] : NULL;
}

static bool is_needed(const struct spool *s, const struct document *doc)
{
    const char *kind = document_kind(doc);

    for (size_t i = 0; spool_application_kind(i); i++)
        if (strcmp(kind, spool_application_kind(i)->kind) == 0)
            return true;
    if (document_is(doc, "Canary"))
        return (!s->name || document_is_named(doc, s->name)) &&
               (!s->ns || strcmp(document_namespace(doc), s->ns) == 0);
    return is_secret(kind) || strcmp(kind, "MetricTemplate") == 0 ||
           strcmp(kind, KNOWN_SERIES_KIND) == 0;
}

/* Insert a document into the spool. If `id` is 0, it gets the next free id. */
static void insert(struct spool *s, size_t id, const struct document *doc, const char *place,
                   enum origin_of_canary origin)
{
    cJSON *object = node_to_json(doc->root);
    char *json = object ? json_print(object) : NULL;
    sqlite3_stmt *st =
        begin(s, is_secret(document_kind(doc)) ? "INSERT INTO secrets VALUES (?,?,?,?,?,?,?,?)"
                                               : "INSERT INTO objects VALUES (?,?,?,?,?,?,?,?)");

    if (!json)
        fail(s, "out of memory");
    if (id > 0)
        sqlite3_bind_int64(st, 1, (int64_t)id);
    bind_texts(st, 2,
               (const char *const[]){document_kind(doc), document_namespace(doc),
                                     document_name(doc), doc->file, place, json},
               6);
    sqlite3_bind_int(st, 8, (int)origin);
    run(s, st);
    free(json);
    json_free(object);
}

static void add_target(struct spool *s, const struct document *canary)
{
    const char *name = node_str(node_at(canary->root, "spec", "targetRef", "name", NULL));
    sqlite3_stmt *st = begin(s, "INSERT OR IGNORE INTO targets VALUES (?1, ?2), (?1, ?2 || "
                                "'-primary')");

    bind_texts(st, 1, (const char *const[]){document_namespace(canary), name ? name : ""}, 2);
    run(s, st);
}

/*
 * Check whether a comment in the Canary's file marks it as converted from an Argo Rollout. Most
 * files have no such comment, and are searched only once.
 */
static bool is_converted(struct spool *s, const struct document *canary)
{
    char mark[sizeof ARGO_CONVERTED + 256];

    if (s->file != canary->file)
        s->has_converted = canary->source && strstr(canary->source, ARGO_CONVERTED);
    s->file = canary->file;
    snprintf(mark, sizeof mark, ARGO_CONVERTED "%s.", document_name(canary));
    return s->has_converted && strstr(canary->source, mark);
}

static void add_object(void *ctx, size_t id, const struct document *doc, const char *place)
{
    const bool is_canary = document_is(doc, "Canary");

    if (is_canary)
        add_target(ctx, doc);
    if (is_needed(ctx, doc))
        insert(ctx, id + 1, doc, place, is_canary && is_converted(ctx, doc) ? CONVERTED : WRITTEN);
}

static void drop_object(void *ctx, size_t id)
{
    static const char *const deletions[] = {"DELETE FROM objects WHERE id = ?",
                                            "DELETE FROM secrets WHERE id = ?"};

    for (size_t i = 0; i < 2; i++) {
        sqlite3_stmt *st = begin(ctx, deletions[i]);

        sqlite3_bind_int64(st, 1, (int64_t)id + 1);
        run(ctx, st);
    }
}

struct manifests_sink spool_sink(struct spool *s)
{
    return (struct manifests_sink){s, add_object, drop_object};
}

static sqlite3_stmt *begin_named(struct spool *s, const char *kind, const char *ns,
                                 const char *name)
{
#define NAMED(table)                                                                               \
    "SELECT file, place, json FROM " table " WHERE kind = ? AND ns = ? AND name = ? ORDER BY id"
    sqlite3_stmt *st = begin(s, is_secret(kind) ? NAMED("secrets") : NAMED("objects"));

    bind_texts(st, 1, (const char *const[]){kind, ns, name}, 3);
    return st;
}

bool spool_has(struct spool *s, const char *kind, const char *ns, const char *name)
{
    sqlite3_stmt *st = begin_named(s, kind, ns, name);
    bool has = next_row(s, st);

    end(s, st);
    return has;
}

static void visit_reference(const struct document *from, const struct node *ref,
                            struct reference to, spool_on_reference *visit, void *ctx)
{
    to.api_version = to.api_version ? to.api_version : node_str(node_get(ref, "apiVersion"));
    to.kind = to.kind ? to.kind : node_str(node_get(ref, "kind"));
    to.ns = to.ns && *to.ns ? to.ns : document_namespace(from);
    to.name = node_str(node_get(ref, "name"));
    if (to.kind && to.name)
        visit(ctx, &to);
}

void spool_each_reference(const struct document *doc, spool_on_reference *visit, void *ctx)
{
    const struct node *spec = node_get(doc->root, "spec"), *analysis = node_get(spec, "analysis");
    const struct node *metrics =
        node_get(analysis ? analysis : node_get(spec, "canaryAnalysis"), "metrics");

    if (document_is(doc, "MetricTemplate") &&
        metric_type_is_promql(node_text(node_at(spec, "provider", "type", NULL))))
        visit_reference(doc, node_at(spec, "provider", "secretRef", NULL),
                        (struct reference){.api_version = "v1", .kind = "Secret"}, visit, ctx);
    if (!document_is(doc, "Canary"))
        return;
    visit_reference(doc, node_get(spec, "targetRef"), (struct reference){0}, visit, ctx);
    visit_reference(doc, node_get(spec, "autoscalerRef"), (struct reference){0}, visit, ctx);
    for (size_t i = 0; metrics && metrics->kind == NODE_LIST && i < metrics->u.list.count; i++) {
        const struct node *ref = node_get(metrics->u.list.items[i], "templateRef");

        visit_reference(doc, ref,
                        (struct reference){"flagger.app/v1beta1", "MetricTemplate",
                                           node_str(node_get(ref, "namespace")), NULL},
                        visit, ctx);
    }
}

/* ---- Canaries ---- */

size_t spool_number_canaries(struct spool *s)
{
    sqlite3_stmt *st;
    size_t count;

    run(s, begin(s, "INSERT OR IGNORE INTO canaries (object) SELECT id FROM objects NOT INDEXED "
                    "WHERE kind = 'Canary' ORDER BY id"));
    st = begin(s, "SELECT count(*) FROM canaries");
    count = next_row(s, st) ? (size_t)sqlite3_column_int64(st, 0) : 0;
    end(s, st);
    return count;
}

struct loading {
    struct spool *spool;
    struct manifests *files;
    size_t room;
};

static bool make_room(struct loading *l)
{
    struct manifests *m = l->files;
    size_t room = l->room ? 2 * l->room : 8;
    struct document *items = arena_alloc(m->arena, room * sizeof *items);

    if (!items)
        return false;
    for (size_t i = 0; i < m->count; i++)
        items[i] = m->items[i];
    m->items = items;
    l->room = room;
    return true;
}

/* Add the object in the current row to l->files. The row begins with file, place and json. */
static void load_row(struct loading *l, sqlite3_stmt *st)
{
    struct manifests *m = l->files;
    const char *file = arena_strdup(m->arena, sql_column_text(st, 0)),
               *json = sql_column_text(st, 2);
    const char *place = arena_strdup(m->arena, sql_column_text(st, 1));
    bool changed;
    cJSON *object = json_parse_tolerant(json, strlen(json), &changed);
    struct node *root = object ? node_from_json(m->arena, m->arena, object) : NULL;
    const struct document doc = {.file = file, .source = "", .root = root};

    json_free(object);
    if (!file || !place || !root || (m->count == l->room && !make_room(l)) ||
        !manifest_add(&m->objects, &doc, place)) {
        fail(l->spool, "out of memory");
        return;
    }
    m->items[m->count++] = doc;
}

static void load_rows(struct loading *l, const char *kind, const char *ns, const char *name)
{
    sqlite3_stmt *st;

    if (objects_find(&l->files->objects, (struct object_query){kind, name, ns, NULL, NULL}).object)
        return;
    st = begin_named(l->spool, kind, ns, name);
    while (next_row(l->spool, st))
        load_row(l, st);
    end(l->spool, st);
}

/*
 * Load all objects that match a reference, so that manifests_find can choose the nearest. If its
 * namespace has none, load those of "default", where the objects without a namespace are.
 */
static void load_named(void *ctx, const struct reference *to)
{
    struct loading *l = ctx;

    load_rows(l, to->kind, to->ns, to->name);
    if (!manifests_find(l->files, to->kind, to->ns, to->name))
        load_rows(l, to->kind, "default", to->name);
}

/* Load the autoscalers of the Canary's target, because in place they count without a reference. */
static void load_scalers(struct loading *l, struct document canary)
{
    const char *target = node_text(node_at(canary.root, "spec", "targetRef", "name", NULL));
    sqlite3_stmt *st;

    if (node_at(canary.root, "spec", "autoscalerRef", NULL))
        return;
    st = begin(l->spool,
               "SELECT file, place, json FROM objects INDEXED BY by_target WHERE " IS_SCALER
               " AND " SCALED_NAME " = ? AND ns IN (?, 'default') ORDER BY id");
    bind_texts(st, 1, (const char *const[]){target, document_namespace(&canary)}, 2);
    while (next_row(l->spool, st))
        load_row(l, st);
    end(l->spool, st);
}

/* Load the MetricSeries of the Canary's target. One without a namespace fits any namespace. */
static void load_series(struct loading *l, struct document canary)
{
    const char *target = node_text(node_at(canary.root, "spec", "targetRef", "name", NULL));

    load_rows(l, KNOWN_SERIES_KIND, document_namespace(&canary), target);
    load_rows(l, KNOWN_SERIES_KIND, "default", target);
}

bool spool_load(struct spool *s, size_t number, bool with_series, struct manifests *ret_files,
                struct spooled_canary *ret_canary)
{
    struct loading l = {s, ret_files, 0};
    sqlite3_stmt *st = begin(
        s, "SELECT file, place, json, why_not, EXISTS (SELECT 1 FROM objects AS other WHERE "
           "(other.kind, other.ns, other.name) = (own.kind, own.ns, own.name) AND other.id != "
           "own.id), origin, EXISTS (SELECT 1 FROM objects AS other WHERE (other.kind, other.ns, "
           "other.name) = ('Rollout', own.ns, own.name)), obstacle FROM canaries JOIN objects AS "
           "own ON "
           "own.id = object WHERE number = ?");

    *ret_files = (struct manifests){.arena = arena_new(0)};
    ret_files->objects.arena = ret_files->arena;
    *ret_canary = (struct spooled_canary){0};
    sqlite3_bind_int64(st, 1, (int64_t)number);
    if (!ret_files->arena)
        fail(s, "out of memory");
    if (next_row(s, st)) {
        if (*sql_column_text(st, 3))
            ret_canary->why_not =
                (struct why_not){(enum obstacle)sqlite3_column_int(st, 7),
                                 arena_strdup(ret_files->arena, sql_column_text(st, 3))};
        ret_canary->has_namesake = sqlite3_column_int(st, 4);
        ret_canary->is_first = sqlite3_column_int(st, 5) == FIRST;
        ret_canary->was_rollout =
            sqlite3_column_int(st, 5) == CONVERTED || sqlite3_column_int(st, 6);
        load_row(&l, st);
    }
    end(s, st);
    for (size_t i = 0; i < ret_files->count; i++) {
        struct document doc = ret_files->items[i]; /* the list may move */

        spool_each_reference(&doc, load_named, &l);
    }
    if (ret_files->count > 0)
        load_scalers(&l, ret_files->items[0]);
    if (with_series && ret_files->count > 0)
        load_series(&l, ret_files->items[0]);
    ret_canary->doc = ret_files->items;
    return ret_files->count > 0;
}

void spool_give_up(struct spool *s, size_t number, struct why_not why_not)
{
    sqlite3_stmt *st = begin(s, "UPDATE canaries SET why_not = ?, obstacle = ? WHERE number = ?");

    bind_texts(st, 1, &why_not.text, 1);
    sqlite3_bind_int(st, 2, (int)why_not.obstacle);
    sqlite3_bind_int64(st, 3, (int64_t)number);
    run(s, st);
}

/* ---- Deployments without a Canary ---- */

/*
 * The statements that put Deployments in place of the Argo Rollouts. A Rollout's pods have its own
 * name, also if its workloadRef takes their template from a Deployment.
 */
static const char *const replace_rollouts[] = {
    "CREATE TABLE rollouts AS SELECT r.*, d.id AS workload, json_patch(json_patch(ifnull("
    "json_extract(d.json, '$.spec'), '{}'), '{\"replicas\": 1}'), ifnull(json_extract(r.json, "
    "'$.spec'), '{}')) AS spec FROM objects AS r LEFT JOIN objects AS d ON (d.kind, d.ns, d.name) "
    "= ('Deployment', r.ns, json_extract(r.json, '$.spec.workloadRef.name')) AND json_type("
    "d.json, '$.spec') = 'object' WHERE r.kind = 'Rollout' AND json_type(r.json, '$.spec') = "
    "'object' AND json_extract(r.json, '$.apiVersion') GLOB 'argoproj.io/*' AND NOT EXISTS "
    "(SELECT 1 FROM targets AS t WHERE t.ns = r.ns AND t.name IN (r.name, d.name))",
    "DELETE FROM objects WHERE id IN (SELECT workload FROM rollouts)",
    "INSERT INTO objects SELECT NULL, 'Deployment', ns, name, file, place, json_set(json, "
    "'$.apiVersion', 'apps/v1', '$.kind', 'Deployment', '$.spec', json_remove(spec, '$.strategy', "
    "'$.workloadRef')), origin FROM rollouts WHERE (ns, name) NOT IN (SELECT ns, name FROM objects "
    "WHERE kind = 'Deployment') GROUP BY id",
    "UPDATE objects SET json = json_set(json, '$.spec.scaleTargetRef.apiVersion', 'apps/v1', "
    "'$.spec.scaleTargetRef.kind', 'Deployment') WHERE " IS_SCALER " AND json_extract(json, "
    "'$.spec.scaleTargetRef.kind') = 'Rollout' AND (ns, " SCALED_NAME ") IN (SELECT ns, name FROM "
    "rollouts)",
    /* Argo adds this label to the selectors of a Rollout's Services. */
    ("UPDATE objects SET json = json_remove(json, '$.spec.selector.rollouts-pod-template-hash') "
     "WHERE kind = 'Service' AND ns IN (SELECT ns FROM rollouts)"),
};

void spool_replace_rollouts(struct spool *s)
{
    for (size_t i = 0; i < sizeof replace_rollouts / sizeof *replace_rollouts; i++)
        run(s, begin(s, replace_rollouts[i]));
}

const char *spool_next_namespace(struct spool *s, struct arena *arena, const char *ns)
{
    sqlite3_stmt *st =
        begin(s, "SELECT ns FROM objects WHERE kind = 'Deployment' AND ns > ? ORDER BY ns LIMIT 1");
    const char *next;

    bind_texts(st, 1, &ns, 1);
    next = next_row(s, st) ? arena_strdup(arena, sql_column_text(st, 0)) : NULL;
    end(s, st);
    return next;
}

void spool_each_object(struct spool *s, const char *ns, spool_on_object *visit, void *ctx)
{
    sqlite3_stmt *st = begin(s, "SELECT file, place, ns, json FROM objects WHERE ns = ? OR kind "
                                "IN ('Gateway', 'Namespace') ORDER BY id");

    bind_texts(st, 1, &ns, 1);
    while (next_row(s, st))
        visit(ctx, sql_column_text(st, 0),
              (struct file_home){.place = sql_column_text(st, 1), .ns = sql_column_text(st, 2)},
              sql_column_text(st, 3));
    end(s, st);
}

bool spool_is_released(struct spool *s, const char *ns, const char *deployment)
{
    sqlite3_stmt *st = begin(s, "SELECT 1 FROM targets WHERE ns = ? AND name = ?");
    bool is_released;

    bind_texts(st, 1, (const char *const[]){ns, deployment}, 2);
    is_released = next_row(s, st);
    end(s, st);
    return is_released;
}

void spool_add_first(struct spool *s, const struct document *canary, const char *place,
                     struct why_not why_not)
{
    sqlite3_stmt *st;

    add_target(s, canary);
    insert(s, 0, canary, place, FIRST);
    st = begin(
        s, "INSERT INTO canaries (object, why_not, obstacle) SELECT max(id), ?, ? FROM objects");
    bind_texts(st, 1, &why_not.text, 1);
    sqlite3_bind_int(st, 2, (int)why_not.obstacle);
    run(s, st);
}

/* ---- results ---- */

void spool_add_result(struct spool *s, const struct audit_result *r)
{
    sqlite3_stmt *st = begin(
        s, "INSERT INTO results VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)");

    sqlite3_bind_int64(st, 1, (int64_t)r->number);
    sqlite3_bind_int(st, 2, (int)r->verdict);
    sqlite3_bind_double(st, 3, r->excess);
    sqlite3_bind_double(st, 4, r->false_rollbacks);
    bind_texts(st, 5, r->texts, RESULT_TEXTS);
    run(s, st);
}

void spool_each_result(struct spool *s, spool_on_result *visit, void *ctx)
{
    sqlite3_stmt *st = begin(s, "SELECT * FROM results ORDER BY " RANKING);

    for (size_t rank = 1; next_row(s, st); rank++) {
        struct audit_result r = {.number = (size_t)sqlite3_column_int64(st, 0),
                                 .verdict = (enum verdict)sqlite3_column_int(st, 1),
                                 .excess = sqlite3_column_double(st, 2),
                                 .false_rollbacks = sqlite3_column_double(st, 3)};

        for (int i = 0; i < RESULT_TEXTS; i++)
            r.texts[i] = sql_column_text(st, 4 + i);
        visit(ctx, rank, &r);
    }
    end(s, st);
}
