/* MetricTemplates and AlertProviders: CM4xx and CM8xx; alerts of a Canary. */
#include <string.h>

#include "adapters/yaml/node.h"
#include "tools/check/internal.h"
#include "adapters/metrics/providers/refusal.h"
#include "adapters/metrics/providers/types.h"

static bool is_given(const struct node *n)
{
    return n && (n->kind != NODE_STRING || *node_text(n));
}

static void provider_settings(struct check *c, const struct node *provider, const char *type)
{
    static const struct {
        enum metric_setting setting;
        const char *member, *hint;
    } settings[] = {
        {SET_ADDRESS, "address", "add the URL of the server"},
        {SET_SECRET, "secretRef", "name a Secret in the namespace of the template"},
        {SET_REGION, "region", "such as region: eu-west-1"},
    };
    const struct metric_type *t = metric_type_find(type);
    const struct node *address = node_get(provider, "address");
    const char *problem;

    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
        const struct node *given = node_get(provider, settings[i].member);
        bool is_ambient = settings[i].setting == SET_SECRET && (t->used & SET_AMBIENT);

        if ((t->needed & settings[i].setting) && !is_given(given))
            check_find_as(c, is_ambient ? SEVERITY_INFO : SEVERITY_ERROR, CM405, provider,
                          check_text(c, ".spec.provider.%s", settings[i].member), settings[i].hint,
                          METRIC_NEEDS, type, metric_setting_words(settings[i].setting));
    }
    if (strcmp(type, "externalmetrics") == 0 && *node_text(address) &&
        !is_given(node_get(provider, "secretRef")))
        check_find_as(c, SEVERITY_WARNING, CM405, provider, ".spec.provider.secretRef",
                      "name a Secret with a token, unless the server needs none",
                      "the operator's own credential does not go to an address of a template");
    if (*node_text(address) && (t->used & SET_URL)) {
        problem = check_url_problem(c, address->text);
        if (problem)
            check_find(c, CM406, address, ".spec.provider.address", NULL, "'%s' %s",
                       check_url_shown(address->text).text, problem);
    }
}

extern char **environ;

/* Not where something is missing or no URL: that was said. */
static void refused(struct check *c, const struct node *provider, const char *type,
                    const struct node *query, const struct metric_model *canary)
{
    const struct node *address = node_get(provider, "address"),
                      *region = node_get(provider, "region");
    const struct metric_provider_spec spec = {
        .type = type,
        .address = node_text(address),
        .region = node_text(region),
        .insecure_skip_verify = check_bool(node_get(provider, "insecureSkipVerify")),
        .environment = environ}; /* it may name a mock */
    const unsigned given =
        (*spec.address ? SET_ADDRESS : 0u) | (*spec.region ? SET_REGION : 0u) | SET_SECRET;
    const char *why;

    if (!metric_type_find(type)->name || metric_type_lacks(type, given) ||
        (*spec.address && check_url_problem(c, spec.address)))
        return;
    why = metric_refusal(&spec, NULL, check_scratch(c));
    if (why) {
        check_find(c, CM411, provider, ".spec.provider", NULL, "%s", why);
        return;
    }
    if (query && query->kind == NODE_STRING)
        why = metric_refusal(&spec, rules_filled(c, query->text, canary), check_scratch(c));
    if (why)
        check_find(c, CM411, query, ".spec.query", NULL, "%s", why);
}

static void idle_settings(struct check *c, const struct node *provider, const char *type)
{
    const unsigned used = metric_type_find(type)->used;
    const struct node *headers = node_get(provider, "headers"),
                      *region = node_get(provider, "region");
    const struct node *skip = node_get(provider, "insecureSkipVerify"),
                      *secret = node_get(provider, "secretRef");

    if (headers && !(used & SET_HEADERS))
        check_find(c, CM408, headers, ".spec.provider.headers", "remove it",
                   "provider %s sends no extra headers", type);
    if (region && !(used & SET_REGION))
        check_find(c, CM408, region, ".spec.provider.region", "remove it",
                   "provider %s knows no region", type);
    if (check_bool(skip) && !(used & SET_INSECURE))
        check_find(c, CM408, skip, ".spec.provider.insecureSkipVerify", "remove it",
                   "provider %s always verifies certificates", type);
    if (secret && !(used & SET_SECRET))
        check_find(c, CM408, secret, ".spec.provider.secretRef", "remove it",
                   "provider %s does not read a Secret", type);
}

void rules_template(struct check *c, const struct node *root, const struct metric_model *canary)
{
    const struct node *spec = node_get(root, "spec"), *provider = node_get(spec, "provider");
    const struct node *query = node_get(spec, "query");
    const char *type = node_text(node_get(provider, "type"));

    if (provider && provider->kind == NODE_MAP) {
        provider_settings(c, provider, type);
        idle_settings(c, provider, type);
        refused(c, provider, type, query, canary);
    }
    if (query && query->kind == NODE_STRING)
        rules_query(c, query, ".spec.query", type, node_text(node_get(provider, "address")),
                    canary);
}

/* ---- alerts ---- */

void rules_alert_provider(struct check *c, const struct node *root)
{
    const struct node *spec = node_get(root, "spec"), *address = node_get(spec, "address");
    const struct node *proxy = node_get(spec, "proxy");
    const char *problem;

    if (*node_text(address)) {
        problem = check_url_problem(c, address->text);
        if (problem)
            check_find(c, CM802, address, ".spec.address", NULL, "'%s' %s",
                       check_url_shown(address->text).text, problem);
        else if (strstr(address->text, ".webhook.office.com/") ||
                 strstr(address->text, "//outlook.office.com/webhook"))
            check_find(
                c, CM804, address, ".spec.address",
                "create the Teams workflow \"Send webhook alerts to a channel\", and use its "
                "address",
                "Microsoft has retired Teams connectors: no alert arrives");
        if (!problem && strstr(address->text, "{{") == NULL && strchr(address->text, '$') == NULL)
            check_find(c, CM803, address, ".spec.address",
                       "move it to a Secret, key address, and use secretRef",
                       "anyone who can read this object can write to the channel");
    }
    if (*node_text(proxy) && (problem = check_url_problem(c, proxy->text)) != NULL)
        check_find(c, CM802, proxy, ".spec.proxy", NULL, "'%s' %s",
                   check_url_shown(proxy->text).text, problem);
}

void rules_alerts(struct check *c, const struct canary_view *v)
{
    for (size_t i = 0; v->alerts && i < v->alerts->u.list.count; i++) {
        const struct node *alert = v->alerts->u.list.items[i],
                          *severity = node_get(alert, "severity");

        if (alert->kind == NODE_MAP && *node_text(severity) == 0)
            check_find(c, CM801, severity ? severity : alert,
                       check_text(c, ".spec.analysis.alerts[%zu].severity", i),
                       "add severity: info, warn or error",
                       "an alert without severity is never sent by Flagger, whatever its "
                       "documentation says");
    }
}
