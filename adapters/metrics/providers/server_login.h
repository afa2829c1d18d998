/*
 * adapters/metrics/providers/server_login.h — the one way in which the operator and the verbs open a metric
 * server, with all that they have to log in.
 */
#ifndef COALMINE_METRICS_SERVER_LOGIN_H
#define COALMINE_METRICS_SERVER_LOGIN_H

#include "adapters/base/secrets.h"
#include "adapters/metrics/providers/provider.h"

/* A tenant header or a token for the Prometheus that the command line names. */
struct server_login {
    const struct http_header *headers;
    size_t header_count;
    const char *token_file; /* is read for each query, because tokens are rotated; or NULL */
};

/*
 * Add the headers and bearer token of `login`, if any, to `spec`, and then forbid redirects.
 * Headers and credentials already in `spec` take precedence. The added token goes into *ret_token,
 * unless `ret_token` is NULL. Returns NULL, or an error about the token's file or memory.
 */
const char *server_login_add(const struct server_login *login, struct arena *arena,
                             struct metric_provider_spec *spec, const char **ret_token);

/* The process's credentials and settings for opening a metric server. Each member may be NULL. */
struct server_access {
    const struct server_login *login; /* must be NULL for an address that a manifest names */
    char *const *environment;         /* has the identities of clouds */
    struct token_store *tokens;
    const struct deviations *deviations;
    struct secrets *secrets; /* is told the token of `login` */
};

/*
 * Add the credentials and settings of `access` to `spec`, and create a metric provider from it. On
 * failure, returns NULL with the reason in *reterr.
 */
struct metric_provider *server_open(const struct server_access *access,
                                    struct metric_provider_spec *spec, struct arena *arena,
                                    const char **reterr);

#endif
