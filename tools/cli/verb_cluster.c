/* coalmine cluster: serve the simulated Kubernetes API on a port. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "adapters/base/file_write.h"
#include "tools/cli/verbs.h"
#include "tools/files/inputs.h"
#include "adapters/base/words.h"
#include "adapters/manifest/targets.h"
#include "adapters/yaml/node.h"
#include "testbed/simkube/serve.h"

/* ---- manifests posted at the start ---- */

static const char *plural_path(const cJSON *object, char *out, size_t size)
{
    const char *kind = json_str_or(object, "kind", ""),
               *version = json_str_or(object, "apiVersion", "");
    const char *ns = json_str_or(json_get(object, "metadata"), "namespace", "default");
    static const struct {
        const char *kind, *plural;
        bool namespaced;
    } known[] = {
        {"CustomResourceDefinition", "customresourcedefinitions", false},
        {"Namespace", "namespaces", false},
        {"ConfigMap", "configmaps", true},
        {"Secret", "secrets", true},
        {"HorizontalPodAutoscaler", "horizontalpodautoscalers", true},
        {"Ingress", "ingresses", true},
        {"NetworkPolicy", "networkpolicies", true},
        {"PodDisruptionBudget", "poddisruptionbudgets", true},
        {"Canary", "canaries", true},
        {"MetricTemplate", "metrictemplates", true},
        {"AlertProvider", "alertproviders", true},
    };
    const struct resource *target = target_traits(canary_target_kind(kind, version))->resource;
    const char *plural = strcmp(kind, target->kind) == 0 ? target->plural : NULL;
    bool namespaced = true;

    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        if (strcmp(kind, known[i].kind) == 0) {
            plural = known[i].plural;
            namespaced = known[i].namespaced;
        }
    }
    if (plural == NULL || strpbrk(ns, "/%?#") || strpbrk(version, "%?#"))
        return NULL;
    snprintf(out, size, "/%s/%s%s%s/%s", strchr(version, '/') ? "apis" : "api", version,
             namespaced ? "/namespaces/" : "", namespaced ? ns : "", plural);
    return out;
}

static int post(struct simkube *k, const char *file, const cJSON *object)
{
    char path[600], *body = json_print(object);
    struct simkube_request req = {.user = "admin", .method = "POST", .body = body};
    struct simkube_reply reply;
    int rc = EXIT_YES;

    req.target = plural_path(object, path, sizeof(path));
    if (!req.target || !body) {
        fprintf(stderr, "%s: error: the cluster cannot begin with a %s; use kubectl apply\n", file,
                json_str_or(object, "kind", "document without a kind"));
        free(body);
        return EXIT_NO;
    }
    req.body_len = strlen(body);
    simkube_call(k, simkube_now(k), &req, &reply);
    if (reply.status >= 300) {
        cJSON *status = json_parse(strbuf_str(&reply.body), reply.body.len, NULL);

        fprintf(stderr, "%s: error: %s\n", file, json_str_or(status, "message", "refused"));
        json_free(status);
        rc = EXIT_NO;
    }
    simkube_reply_release(&reply);
    free(body);
    return rc;
}

static int post_file(struct simkube *k, const char *path)
{
    struct arena *arena = arena_new(0);
    struct documents docs = {0};
    struct diags diags;
    const char *text;
    size_t len;
    int rc = EXIT_YES;

    diags_init(&diags, arena);
    if (file_read(arena, path, 0, &text, &len) != 0) {
        fprintf(stderr, "coalmine: cannot read %s\n", path);
        rc = EXIT_INPUT;
    } else if (node_parse_all(arena, &diags, path, text, len, NULL, &docs) != 0) {
        for (size_t i = 0; i < diags.count; i++)
            diag_print(stderr, &diags.items[i], text, len, false);
        rc = EXIT_INPUT;
    }
    for (size_t i = 0; rc == EXIT_YES && i < docs.count; i++) {
        cJSON *object = node_to_json(docs.items[i].root);

        if (cJSON_IsObject(object))
            rc = post(k, path, object);
        json_free(object);
    }
    diags_release(&diags);
    arena_free(arena);
    return rc;
}

static int post_files(const struct args *args, struct simkube *k, const char *file_or_folder)
{
    struct inputs files = {.args = args};
    int rc;

    inputs_find(&files, &file_or_folder, 1);
    inputs_tell_left_out(&files);
    rc = files.failed ? EXIT_INPUT : EXIT_YES;
    for (size_t i = 0; rc == EXIT_YES && i < files.count; i++)
        rc = post_file(k, files.items[i]);
    inputs_release(&files);
    return rc;
}

/* ---- running ---- */

static void on_signal(void *ctx, int signo)
{
    (void)signo;
    simkube_host_stop(ctx);
}

/* kubectl may have rewritten our kubeconfig, as it does to choose a namespace. */
static bool is_our_kubeconfig(const struct node *config)
{
    const struct node *clusters = node_get(config, "clusters"), *users = node_get(config, "users");
    const struct node *cluster = node_item(clusters, 0), *user = node_item(users, 0);

    return !node_item(clusters, 1) && !node_item(users, 1) &&
           is_same_text(node_text(node_get(cluster, "name")), "simulated") &&
           is_same_text(node_text(node_get(node_get(user, "user"), "token")), "admin");
}

static bool holds_something_else(const char *path)
{
    struct documents docs = {0};
    struct arena *arena;
    struct diags diags;
    struct stat found;
    const char *text;
    size_t len;
    bool is_ours;

    if (stat(path, &found) != 0 || !S_ISREG(found.st_mode) || found.st_size == 0)
        return false;
    arena = arena_new(0);
    diags_init(&diags, arena);
    is_ours = arena && file_read(arena, path, 0, &text, &len) == 0 &&
              node_parse_all(arena, &diags, path, text, len, NULL, &docs) == 0 &&
              (docs.count == 0 || (docs.count == 1 && is_our_kubeconfig(docs.items[0].root)));
    diags_release(&diags);
    arena_free(arena);
    return !is_ours;
}

static int write_kubeconfig(const char *path, unsigned port)
{
    struct strbuf text = STRBUF_INIT;
    bool is_written;

    if (holds_something_else(path)) {
        fprintf(stderr,
                "coalmine cluster: --write-kubeconfig: %s holds something other than the simulated "
                "cluster, so it is not replaced\n"
                "hint: name a new file, as after export KUBECONFIG=$(mktemp)\n",
                path);
        return EXIT_WORLD;
    }
    strbuf_addf(&text,
                "apiVersion: v1\nkind: Config\nclusters: [{name: simulated, cluster: {server: "
                "\"http://127.0.0.1:%u\"}}]\n"
                "users: [{name: admin, user: {token: admin}}]\n"
                "contexts: [{name: simulated, context: {cluster: simulated, user: "
                "admin}}]\ncurrent-context: simulated\n",
                port);
    is_written = file_write(path, &text);
    if (!is_written)
        fprintf(stderr, "coalmine cluster: cannot write %s: %s\n", path, strerror(errno));
    strbuf_release(&text);
    return is_written ? EXIT_YES : EXIT_WORLD;
}

static int serve(const struct args *args, struct simkube *k, struct loop *loop, uint16_t port)
{
    struct simkube_host *host;
    const char *kubeconfig = args_get(args, "write-kubeconfig", NULL);
    int rc = simkube_host_start(loop, k, args_get(args, "address", "127.0.0.1"), port, &host);

    if (rc) {
        fprintf(stderr, "coalmine: cannot listen on port %u: %s\n", (unsigned)port, strerror(-rc));
        return EXIT_WORLD;
    }
    loop_on_signal(loop, SIGTERM, on_signal, host);
    loop_on_signal(loop, SIGINT, on_signal, host);
    if (kubeconfig)
        rc = write_kubeconfig(kubeconfig, simkube_host_port(host));
    if (rc == EXIT_YES) {
        printf("http://127.0.0.1:%u\n", (unsigned)simkube_host_port(host));
        fflush(stdout);
    } else {
        simkube_host_stop(host);
    }
    return loop_run(loop) == 0 ? rc : EXIT_WORLD;
}

static int run(const struct args *args)
{
    struct simkube_config config = {0};
    int64_t port, seed;
    struct loop *loop;
    struct simkube *k;
    const char *file;
    int rc = EXIT_YES;

    if (!args_int(args, "port", 0, 65535, 8001, &port) ||
        !args_int(args, "seed", 0, INT64_MAX, 1, &seed))
        return EXIT_USAGE;
    loop = loop_new(NULL);
    if (!loop)
        return EXIT_WORLD;
    config.seed = (uint64_t)seed;
    config.start_ms = loop_clock(loop)->wall_ms(loop_clock(loop)->self);
    k = simkube_new(&config);
    for (size_t i = 0; k && rc == EXIT_YES && (file = args_nth(args, "apply", i)) != NULL; i++)
        rc = post_files(args, k, file);
    if (k && rc == EXIT_YES)
        rc = serve(args, k, loop, (uint16_t)port);
    loop_free(loop);
    simkube_free(k);
    return k ? rc : EXIT_WORLD;
}

const struct verb verb_cluster = {
    .name = "cluster",
    .usage = "[OPTION]...",
    .options =
        (const struct option_spec[]){
            {.name = "port", .value = "N", .fallback = "8001"},
            {.name = "address", .value = "ADDRESS", .fallback = "127.0.0.1"},
            {.name = "apply", .value = "FILE", .repeats = true},
            {.name = "write-kubeconfig", .value = "FILE"},
            {.name = "seed", .value = "N", .fallback = "1"},
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = 0,
    .prints = PRINTS_LOG,
    .run = run,
};
