#include "adapters/metrics/providers/cloud_store.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/pattern.h"
#include "adapters/base/words.h"
#include "adapters/metrics/providers/aws.h"
#include "adapters/metrics/providers/azure.h"
#include "adapters/metrics/providers/google.h"

#define AMAZON_STORE "aps-workspaces"
/* Customers own the names in a "region" such as s3-eu-west-1, so its form must be exact. */
#define AMAZON_HOST                                                                                \
    "(vpce-[a-z0-9-]+\\.)?" AMAZON_STORE "(-fips)?\\.[a-z]{2,4}(-[a-z]+)+-[0-9]+\\..*"

/*
 * Return the lower-case host of an HTTPS URL on port 443. Returns "" for any other URL, or if the
 * host has anything but letters, digits, dots and dashes.
 */
static const char *secure_host(const struct url *u, struct arena *arena)
{
    const size_t len = strcspn(u->host, ":");
    char *host = arena_strndup(arena, u->host, len);

    if (!host || strcmp(u->scheme, "https") != 0 ||
        (u->host[len] && strcmp(u->host + len, ":443") != 0))
        return "";
    for (char *c = host; *c; c++) {
        *c = lower(*c);
        if (!is_letter_or_digit(*c) && !is_in_set(*c, ".-"))
            return "";
    }
    return host;
}

/* Return the AWS region if `host` belongs to Amazon's managed Prometheus, or else NULL. */
static const char *amazon_region(const char *host, struct arena *arena)
{
    const char *store = strstr(host, AMAZON_STORE), *unused, *region, *domain;
    struct pattern *form = store ? pattern_compile(AMAZON_HOST, &unused) : NULL;
    const bool has_form = form && pattern_fits(form, host);

    pattern_free(form);
    if (!has_form)
        return NULL;
    region = strchr(starts_with(host, "vpce-") ? strchr(host, '.') + 1 : host, '.') + 1;
    domain = strchr(region, '.') + 1;
    region = provider_text(arena, "%.*s", (int)(domain - 1 - region), region);
    if (starts_with(host, "vpce-"))
        return strcmp(domain, "vpce.amazonaws.com") == 0 ? region : NULL;
    return strcmp(domain, aws_domain(region)) == 0 || strcmp(domain, "api.aws") == 0 ? region
                                                                                     : NULL;
}

enum cloud cloud_store_find(struct metric_provider *p, struct arena *arena)
{
    const char *host = secure_host(&p->url, arena);

    /* The region names the host that gets the identity, so the template's own must not count. */
    p->spec.region = amazon_region(host, arena);
    if (p->spec.region)
        return CLOUD_AMAZON;
    if (strcmp(host, "monitoring.googleapis.com") == 0 ||
        provider_environment_names(p, "CLOUDSDK_API_ENDPOINT_OVERRIDES_MONITORING", &p->url, arena))
        return CLOUD_GOOGLE;
    if (azure_is_workspace(host) ||
        provider_environment_names(p, "COALMINE_AZURE_MONITOR_URL", &p->url, arena))
        return CLOUD_AZURE;
    if (!provider_environment_names(p, "AWS_ENDPOINT_URL_AMP", &p->url, arena) &&
        !provider_environment_names(p, "AWS_ENDPOINT_URL", &p->url, arena))
        return CLOUD_NONE;
    p->spec.region = or_default(provider_variable(p, "AWS_REGION"), "us-east-1");
    return CLOUD_AMAZON;
}

const char *cloud_store_log_in(const struct metric_provider *p, const struct http_client *http,
                               const struct clock *clock, struct arena *arena,
                               struct metric_provider *ret_known)
{
    struct oauth o = {p, http, 0, arena, NULL, NULL};
    struct google_access google;
    const char *why;

    if (p->cloud == CLOUD_NONE)
        return NULL;
    if (p->cloud == CLOUD_AMAZON)
        return aws_authorize(p, http, clock, arena, ret_known);
    o.now_ms = clock->wall_ms(clock->self);
    if (p->cloud == CLOUD_AZURE) {
        why = azure_find_token(&o, secure_host(&p->url, arena));
        ret_known->key2 = o.token;
        ret_known->token_name = o.name;
        return why;
    }
    why = google_find_access(p, http, provider_secret(p, "serviceAccountKey"), o.now_ms, arena,
                             &google);
    ret_known->key2 = google.token;
    ret_known->token_name = google.name;
    return why;
}

/*
 * Sort the URL's parameters and write spaces as %20, then sign. Amazon checks the signature against
 * that form, and libcurl before 8.3 signs the parameters as they are written.
 */
void cloud_store_sign(const struct metric_provider *p, struct arena *arena,
                      struct http_request *req)
{
    const struct aws_credentials c = {p->account, p->key, p->key2, NULL};
    const size_t path_len = strcspn(req->url, "?");
    struct strbuf url = STRBUF_INIT;
    struct url_query q;

    url_query_parse(arena, req->url + path_len + (req->url[path_len] == '?'), &q);
    strbuf_add(&url, req->url, path_len);
    strbuf_adds(&url, q.count > 0 ? "?" : "");
    for (const char *at = url_query_encode(arena, &q); at && *at; at++) {
        if (*at == '+')
            strbuf_adds(&url, "%20");
        else
            strbuf_addc(&url, *at);
    }
    req->url = provider_text(arena, "%s", strbuf_str(&url));
    strbuf_release(&url);
    if (c.id && c.secret)
        aws_sign(req, &c, p->spec.region, "aps", arena);
}
