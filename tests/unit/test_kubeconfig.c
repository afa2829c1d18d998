/* The CLI chooses and reads a kubeconfig as kubectl does. The API server is a script. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/kube/client.h"
#include "tests/support/script.h"
#include "tests/support/suite.h"

#define CONTEXTS                                                                                   \
    "clusters: [{name: c, cluster: {server: 'https://file'}}]\n"                                   \
    "contexts: [{name: prod, context: {cluster: c, namespace: shop}},\n"                           \
    "  {name: bare, context: {cluster: c}}, {name: local, context: {namespace: shop}},\n"          \
    "  {name: login, context: {cluster: c, user: u}}]\n"
#define POD "https://pod:443"
#define OIDC "auth-provider: {name: oidc, config: {id-token: jwt}}"
#define PLUGIN(mode)                                                                               \
    "exec: {apiVersion: client.authentication.k8s.io/v1, command: /bin/sh, args: [plugin], "       \
    "interactiveMode: " mode "}"

static char *home; /* also the working directory, and the folder of the service account */
static struct arena *arena;
static struct diags diags;
static struct kube_config *config;
static struct script server;
static struct kube_error error;

static void write_file(const char *name, const char *text)
{
    FILE *file = fopen(name, "w");

    ck_assert_ptr_nonnull(file);
    ck_assert_int_ge(fputs(text, file), 0);
    ck_assert_int_eq(fclose(file), 0);
}

static void set_up(void)
{
    arena = arena_new(0);
    diags_init(&diags, arena);
    config = NULL;
    home = arena_strdup(arena, "/tmp/coalmine-home-XXXXXX");
    ck_assert(mkdtemp(home) && chdir(home) == 0 && mkdir(".kube", 0700) == 0);
    write_file("namespace", "ci\n");
}

static void tear_down(void)
{
    const char *const names[] = {".kube/config", ".kube", "namespace", "plugin", "typed", home};

    for (int i = 0; i < COUNT(names); i++)
        (void)remove(names[i]);
    kube_config_free(config);
    diags_release(&diags);
    arena_free(arena);
}

/* clang-format off */
static const struct choice {
    const char *file, *context, *pod_namespace;
    bool is_operator;
    const char *server, *ns; /* NULL = the context is refused */
} choices[] = {
    {CONTEXTS "current-context: prod", NULL,   NULL,   false, "https://file", "shop"},
    {CONTEXTS "current-context: prod", NULL,   NULL,   true,  POD,            "ci"},
    {CONTEXTS,                         "prod", "jobs", false, "https://file", "shop"},
    {CONTEXTS,                         "bare", NULL,   false, "https://file", "ci"},
    {CONTEXTS,                         "local", NULL,  false, POD,            "shop"},
    {CONTEXTS,                         NULL,   NULL,   false, POD,            "ci"},
    {CONTEXTS,                         "typo", NULL,   false, NULL,           NULL},
    {NULL,                             "prod", NULL,   false, NULL,           NULL},
    {NULL,                             NULL,   "jobs", false, POD,            "jobs"},
    {NULL,                             NULL,   "jobs", true,  POD,            "ci"},
};
/* clang-format on */

START_TEST(in_a_pod_the_cli_prefers_the_home_file)
{
    const struct choice *c = &choices[_i];
    const struct kube_config_source source = {.home = home,
                                              .context = c->context,
                                              .service_host = "pod",
                                              .service_account = home,
                                              .pod_namespace = c->pod_namespace,
                                              .as_kubectl = !c->is_operator};

    if (c->file)
        write_file(".kube/config", c->file);
    ck_assert_int_eq(kube_config_load(&source, &diags, &config), c->server ? 0 : -EINVAL);
    if (c->server) {
        ck_assert_str_eq(kube_config_server(config), c->server);
        ck_assert_str_eq(kube_config_namespace(config), c->ns);
    } else {
        ck_assert_ptr_nonnull(strstr(diags.items[0].what, c->context));
    }
}
END_TEST

static int load_user(const char *fields, bool has_terminal)
{
    const struct kube_config_source source = {
        .home = home, .context = "login", .as_kubectl = true, .has_terminal = has_terminal};

    write_file(".kube/config",
               arena_printf(arena, CONTEXTS "users: [{name: u, user: {%s}}]", fields));
    return kube_config_load(&source, &diags, &config);
}

/* Returns the headers of the request, from Authorization on. */
static const char *send_request(int status)
{
    static struct script_step steps[2];
    struct kube_client *client;

    steps[0] = steps[1] = (struct script_step){.status = status, .body = "{}"};
    script_init(&server, steps, COUNT(steps));
    client = kube_client_new(config, &server.client, clock_real(), NULL);
    (void)kube_get(client, &RESOURCE_CANARY, "shop", "web", NULL, &error);
    kube_client_free(client);
    return strstr(server.last_headers, "Authorization");
}

struct login {
    const char *user, *expected;
};

static const struct login logins[] = {
    {"token: t, exec: null, auth-provider: null, as: '', as-groups: null",
     "Authorization: Bearer t\n"},
    {OIDC, "Authorization: Bearer jwt\n"},
    {"token: t, " OIDC, "Authorization: Bearer t\n"},
    {"token: t, as: ann, as-uid: '7', as-groups: [a, 'cn=b,o=c'], as-user-extra: {x.io/y: [z]}",
     "Authorization: Bearer t\nImpersonate-User: ann\nImpersonate-Uid: 7\nImpersonate-Group: a\n"
     "Impersonate-Group: cn=b,o=c\nImpersonate-Extra-x.io%2Fy: z\n"},
};

START_TEST(the_server_sees_the_identity_of_the_kubeconfig)
{
    ck_assert_int_eq(load_user(logins[_i].user, false), 0);
    ck_assert_pstr_eq(send_request(200), logins[_i].expected);
}
END_TEST

#define TEN "a,b,c,d,e,f,g,h,i,j,"
static const struct login refusals[] = {
    {"auth-provider: {name: gcp}", "\"gcp\" is not supported"},
    {"auth-provider: {name: oidc}", "no id-token"},
    {"as-groups: [a]", "need a user"},
    {"as: [ann]", "expected a string"},
    {"as: ' '", "expected a name"},
    {"as: \"a\\nb\"", "on one line"},
    {"as: ann, as-groups: a", "expected a list"},
    {"as: ann, as-groups: [" TEN TEN TEN TEN TEN TEN "]", "60 values"},
    {PLUGIN("Always"), "needs a terminal"},
};

START_TEST(what_cannot_be_done_is_refused_by_name)
{
    ck_assert_int_eq(load_user(refusals[_i].user, false), -EINVAL);
    ck_assert_msg(strstr(diags.items[0].what, refusals[_i].expected), "%s", diags.items[0].what);
}
END_TEST

START_TEST(a_rejected_id_token_is_named)
{
    ck_assert_int_eq(load_user(OIDC, false), 0);
    (void)send_request(401);
    ck_assert_msg(strstr(error.message, "id-token may have expired"), "%s", error.message);
}
END_TEST

static const struct prompt {
    const char *user;
    bool has_terminal;
    const char *expected;
} prompts[] = {
    {PLUGIN("Always"), true, "Authorization: Bearer interactive-123\n"},
    {PLUGIN("IfAvailable"), true, "Authorization: Bearer interactive-123\n"},
    {PLUGIN("IfAvailable"), false, "Authorization: Bearer -\n"},
    {PLUGIN("Never"), true, "Authorization: Bearer -\n"},
};

START_TEST(a_plugin_reads_a_code_from_the_terminal)
{
    write_file("plugin",
               "read code\n"
               "case $KUBERNETES_EXEC_INFO in *'\"interactive\":true'*) mode=interactive; esac\n"
               "printf '{\"apiVersion\": \"client.authentication.k8s.io/v1\", "
               "\"kind\": \"ExecCredential\", \"status\": {\"token\": \"%s\"}}' $mode-$code\n");
    write_file("typed", "123\n");
    ck_assert_ptr_nonnull(freopen("typed", "r", stdin));
    ck_assert_int_eq(load_user(prompts[_i].user, prompts[_i].has_terminal), 0);
    ck_assert_pstr_eq(send_request(200), prompts[_i].expected);
}
END_TEST

static const struct test tests[] = {
    GROUP("kubeconfig", .setup = set_up, .teardown = tear_down),
    TEST_EACH(in_a_pod_the_cli_prefers_the_home_file, choices),
    TEST_EACH(the_server_sees_the_identity_of_the_kubeconfig, logins),
    TEST_EACH(what_cannot_be_done_is_refused_by_name, refusals),
    TEST(a_rejected_id_token_is_named),
    TEST_EACH(a_plugin_reads_a_code_from_the_terminal, prompts),
};

int main(void)
{
    return suite_run("kubeconfig", tests, COUNT(tests));
}
