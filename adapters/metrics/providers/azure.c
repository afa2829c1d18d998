#include "adapters/metrics/providers/azure.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/yaml/node.h"

#define TOKEN_BYTES_MAX 65536

/* Azure's clouds. The domain of a cloud's workspaces is also the audience of its tokens. */
static const struct azure_cloud {
    const char *domain, *login;
} clouds[] = {
    {".prometheus.monitor.azure.com", "https://login.microsoftonline.com"},
    {".prometheus.monitor.azure.us", "https://login.microsoftonline.us"},
    {".prometheus.monitor.azure.cn", "https://login.chinacloudapi.cn"},
};

static const struct azure_cloud *cloud_of(const char *host)
{
    for (size_t i = 0; i < sizeof clouds / sizeof *clouds; i++)
        if (*host != '.' && ends_with(host, clouds[i].domain))
            return &clouds[i];
    return NULL;
}

bool azure_is_workspace(const char *host)
{
    return cloud_of(host) != NULL;
}

static const char *secret_of(const struct metric_provider *p, const char *key)
{
    const char *value = provider_secret(p, key);

    return value && *value ? value : NULL;
}

/* Is the tenant ID safe as a part of the URL that receives the operator's identity? */
static bool is_tenant(const char *text)
{
    for (const char *c = text; *c; c++)
        if (!is_letter_or_digit(*c) && (c == text || !is_in_set(*c, ".-")))
            return false;
    return true;
}

const char *azure_check_secret(const struct metric_provider *p, struct arena *arena)
{
    const char *client = secret_of(p, "clientId"), *tenant = secret_of(p, "tenantId");

    if (!client && !tenant && !secret_of(p, "clientSecret"))
        return NULL;
    if (!client || !tenant)
        return provider_text(arena, "%s credentials does not contain a %s", p->type,
                             client ? "tenantId" : "clientId");
    if (!is_tenant(tenant))
        return "the tenantId of the Secret may hold only letters, digits, dots and dashes";
    return NULL;
}

/*
 * Read the workload identity's token, or return NULL. The kubelet renews the file, so it is read
 * for each token request.
 */
static const char *read_assertion(const struct oauth *o, const char *file)
{
    const char *text;
    size_t len;

    if (file_read(o->arena, file, TOKEN_BYTES_MAX, &text, &len) != 0)
        return NULL;
    return arena_strndup(o->arena, text, strcspn(text, " \r\n"));
}

static const char *login_address(const struct oauth *o, const struct azure_cloud *cloud,
                                 const char *tenant)
{
    const char *named = provider_variable(o->p, "AZURE_AUTHORITY_HOST");
    const char *login = named ? named : cloud->login;

    return provider_text(o->arena, "%s%s%s/oauth2/v2.0/token", login,
                         ends_with(login, "/") ? "" : "/", tenant);
}

const char *azure_find_token(struct oauth *o, const char *host)
{
    const struct azure_cloud *cloud = cloud_of(host) ? cloud_of(host) : &clouds[0];
    const char *client = secret_of(o->p, "clientId"), *tenant = secret_of(o->p, "tenantId");
    const char *password = secret_of(o->p, "clientSecret");
    const char *file = provider_variable(o->p, "AZURE_FEDERATED_TOKEN_FILE");
    const char *url, *proof;
    struct url_query form = {0};

    if (!client) {
        client = provider_variable(o->p, "AZURE_CLIENT_ID");
        tenant = provider_variable(o->p, "AZURE_TENANT_ID");
    }
    if (!client || !tenant || (!password && !file))
        return "no credentials: the Secret has no clientSecret, and the environment has no "
               "workload identity (AZURE_CLIENT_ID, AZURE_TENANT_ID and "
               "AZURE_FEDERATED_TOKEN_FILE)";
    url = login_address(o, cloud, tenant);
    url_query_add(o->arena, &form, "grant_type", "client_credentials");
    url_query_add(o->arena, &form, "client_id", client);
    url_query_add(o->arena, &form, "scope",
                  provider_text(o->arena, "https://%s/.default", cloud->domain + 1));
    if (password)
        url_query_add(o->arena, &form, "client_secret", password);
    if (oauth_recall(o, provider_text(o->arena, "%s %s", url, url_query_encode(o->arena, &form))))
        return NULL;
    if (password)
        return oauth_post(o, url, &form, password);
    proof = read_assertion(o, file);
    if (!proof)
        return provider_text(o->arena, "%s cannot be read", file);
    url_query_add(o->arena, &form, "client_assertion_type",
                  "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
    url_query_add(o->arena, &form, "client_assertion", proof);
    return oauth_post(o, url, &form, proof);
}
