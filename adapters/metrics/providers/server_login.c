#include "adapters/metrics/providers/server_login.h"

#include <string.h>

#include "adapters/metrics/providers/provider_int.h"
#include "adapters/yaml/node.h"

#define TOKEN_BYTES_MAX 65536
#define BLANKS " \t\r\n"

/* Read a one-word token from a file. Returns NULL, or an error that never quotes the content. */
static const char *read_token(const char *path, struct arena *arena, const char **ret_token)
{
    const char *text, *token;
    size_t size, len;
    const int rc = file_read(arena, path, TOKEN_BYTES_MAX, &text, &size);

    if (rc != 0)
        return arena_printf(arena, "the token file %s: %s", path, file_problem(rc));
    text += strspn(text, BLANKS);
    len = strcspn(text, BLANKS);
    if (len == 0 || text[len + strspn(text + len, BLANKS)] != '\0')
        return arena_printf(arena, "the token file %s must hold one word, the token", path);
    token = arena_strndup(arena, text, len);
    *ret_token = token;
    return token ? NULL : "out of memory";
}

const char *server_login_add(const struct server_login *login, struct arena *arena,
                             struct metric_provider_spec *spec, const char **ret_token)
{
    const char *token = NULL, *wrong = NULL;
    struct http_header *headers;
    size_t count = spec->header_count;

    if (login->header_count == 0 && !login->token_file)
        return NULL;
    if (login->token_file && !spec->has_secret && !provider_has_header(spec, "Authorization"))
        wrong = read_token(login->token_file, arena, &token);
    headers = arena_alloc(arena, (count + login->header_count + 1) * sizeof *headers);
    if (wrong || !headers)
        return wrong ? wrong : "out of memory";
    for (size_t i = 0; i < count; i++)
        headers[i] = spec->headers[i];
    for (size_t i = 0; i < login->header_count; i++)
        if (!provider_has_header(spec, login->headers[i].name))
            headers[count++] = login->headers[i];
    if (token)
        headers[count++] =
            (struct http_header){"Authorization", arena_printf(arena, "Bearer %s", token)};
    spec->headers = headers;
    spec->header_count = count;
    spec->refuses_redirects = true;
    if (ret_token)
        *ret_token = token;
    return arena_failed(arena) ? "out of memory" : NULL;
}

struct metric_provider *server_open(const struct server_access *access,
                                    struct metric_provider_spec *spec, struct arena *arena,
                                    const char **reterr)
{
    const char *token = NULL;
    const char *wrong = access->login ? server_login_add(access->login, arena, spec, &token) : NULL;

    if (wrong) {
        *reterr = wrong;
        return NULL;
    }
    if (access->secrets)
        secrets_add(access->secrets, token);
    if (access->deviations)
        metric_reading(spec, access->deviations);
    spec->environment = access->environment;
    spec->tokens = access->tokens;
    return metric_provider_new(arena, spec, reterr);
}
