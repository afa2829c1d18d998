#include "tools/client/why_cluster.h"

#include <stdio.h>
#include <string.h>

#include "tools/args/offered_commands.h"
#include "tools/args/process.h"
#include "adapters/base/diag.h"
#include "adapters/base/json_build.h"
#include "adapters/base/last_check.h"
#include "adapters/base/quote.h"
#include "adapters/base/release_record.h"
#include "adapters/base/shell_word.h"
#include "tools/client/rollout_find.h"
#include "adapters/kube/client.h"
#include "tools/client/record_advice.h"
#include "tools/ui/pods.h"
#include "tools/ui/serving.h"

static void add_line(struct strbuf *out, const char *label, const char *text)
{
    if (text == NULL)
        return;
    strbuf_addf(out, "\n%s", label);
    quote_line(out, text);
}

/* The two versions, and what the release waits for; NULL where its record does not say. */
static void read_record(struct arena *arena, const cJSON *canary, const char **ret_change,
                        const char **ret_wait)
{
    cJSON *record = release_record_parse(json_get(canary, "status"));
    struct strbuf wait = STRBUF_INIT;

    *ret_change = release_record_change(arena, record);
    *ret_wait =
        release_record_add_wait(&wait, record) ? arena_strdup(arena, strbuf_str(&wait)) : NULL;
    strbuf_release(&wait);
    json_free(record);
}

/* After a rollback, or a version without a verdict: which version serves, and what to do. */
static cJSON *read_serving(struct kube_client *kube, const cJSON *canary)
{
    const struct clock *clock = clock_real();
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = clock->wall_ms(clock->self)};
    cJSON *pods = NULL, *serving = NULL;
    struct outlook o;

    if (outlook_read(&o, &options, canary, NULL) == 0 &&
        (o.status.phase == PHASE_FAILED || o.by_person ||
         json_bool(o.record, "letThrough", false))) {
        pods = pods_build(&o, kube);
        serving = serving_build(&o, pods);
    }
    json_free(pods);
    outlook_release(&o);
    return serving;
}

static int print(const struct args *args, struct arena *arena, struct kube_client *kube,
                 const cJSON *canary, const struct rollout_name *c)
{
    const char *phase = json_text(json_get(canary, "status"), "phase"), *change, *wait;
    struct strbuf out = STRBUF_INIT;
    struct last_check last;
    cJSON *answer, *serving;

    last_check_read(&last, arena, canary);
    if (!last.message) {
        fprintf(stderr,
                "coalmine why: there is no flight record here, and the status of %s/%s does not "
                "hold its last check\n",
                c->ns, c->name);
        return EXIT_INPUT;
    }
    read_record(arena, canary, &change, &wait);
    serving = read_serving(kube, canary);
    if (strcmp(args_get(args, "output", "text"), "json") == 0) {
        answer = build_object("namespace", build_str(c->ns), "name", build_str(c->name), "phase",
                              build_str(phase), "why", build_str(last.message), "change",
                              build_str(change), "waits", build_str(wait), "serving",
                              build_copy(serving), NULL);
        offered_edit_json(answer, cluster_options_of(args));
        json_add_to(&out, answer);
        puts(strbuf_str(&out));
        json_free(answer);
    } else {
        strbuf_addf(&out, "%s/%s is %s: ", c->ns, c->name, phase);
        /* The last Event of a promotion reads as if it were still under way. */
        const bool ended_well = strcmp(phase, "Succeeded") == 0 && !last.warning;

        quote_line(&out, ended_well ? "its last release has ended" : last.message);
        add_line(&out, "It ", wait);
        add_line(&out, "Change: ", change);
        for (const cJSON *line = serving ? serving->child : NULL; line; line = line->next)
            add_line(&out, line == serving->child ? "\n" : "", line->valuestring);
        offered_printf(stdout, args, "%s\n", strbuf_str(&out));
    }
    if (last.warning) /* else no check has failed, and there is nothing more to explain */
        offered_printf(stderr, args, "hint: %s\n", record_advice(arena, kube, c->ns, c->name));
    json_free(serving);
    strbuf_release(&out);
    last_check_release(&last);
    return EXIT_YES;
}

struct name_search {
    struct arena *arena;
    const char *typed, *nearest;
};

static bool note_name(void *ctx, cJSON *canary)
{
    struct name_search *s = ctx;
    const char *const names[] = {json_text(json_get(canary, "metadata"), "name"), s->nearest, NULL};

    if (nearest_name(s->typed, strlen(s->typed), names) == names[0])
        s->nearest = arena_strdup(s->arena, names[0]);
    json_free(canary);
    return true;
}

/* A typing mistake is more common than a deleted Canary. */
static void hint_at_missing(const struct args *args, struct arena *arena, struct kube_client *kube,
                            const struct rollout_name *c)
{
    struct name_search search = {.arena = arena, .typed = c->name};
    struct kube_error error;

    (void)kube_list(kube, &RESOURCE_CANARY, c->ns, &(struct kube_list_options){0}, note_name,
                    &search, NULL, &error);
    if (search.nearest)
        fprintf(stderr, "hint: did you mean %s/%s?\n", c->ns, search.nearest);
    else
        offered_printf(stderr, args,
                       "hint: coalmine status -n %s lists the Canaries there, and Deployments that "
                       "a deleted Canary left blocked\n",
                       shell_word(c->ns).text);
}

static int ask(const struct args *args, struct arena *arena, struct rollout_name *c)
{
    struct http_options proxies = proxies_of_environment();
    struct kube_config *config = config_of_environment(args, arena, &proxies);
    struct http_client *http = config ? http_client_curl_new_with(&proxies) : NULL;
    struct kube_client *kube = http ? kube_client_new(config, http, clock_real(), NULL) : NULL;
    struct kube_error error;
    cJSON *canary = NULL;
    int rc = config ? EXIT_WORLD : EXIT_INPUT;

    if (config)
        c->ns = rollout_namespace(c, config);
    if (kube && kube_get(kube, &RESOURCE_CANARY, c->ns, c->name, &canary, &error) == 0)
        rc = print(args, arena, kube, canary, c);
    else if (kube)
        fprintf(stderr, "coalmine why: %s/%s: %s\n", c->ns, c->name, error.message);
    if (kube && canary == NULL && error.reason == KUBE_NOT_FOUND)
        hint_at_missing(args, arena, kube, c);
    json_free(canary);
    kube_client_free(kube);
    http_client_curl_free(http);
    kube_config_free(config);
    return rc;
}

int why_of_cluster(const struct args *args, struct arena *arena, const char *rollout)
{
    struct rollout_name name;
    int rc = rollout_find(args, arena, rollout, &name);

    return rc == EXIT_YES ? ask(args, arena, &name) : rc;
}
