#include "tools/args/login_args.h"

#include <string.h>

#include "adapters/base/credential.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."

static bool read_header(struct arena *arena, const char *text, struct http_header *ret_header)
{
    const size_t len = strspn(text, NAME_CHARACTERS);
    const char *value;

    if (len == 0 || (text[len] != ':' && text[len] != '='))
        return false;
    value = credential_text(arena, text + len + 1 + strspn(text + len + 1, " \t"));
    *ret_header = (struct http_header){arena_strndup(arena, text, len), value};
    return ret_header->name && *value && !strpbrk(value, "\r\n");
}

int login_of(const struct args *args, struct arena *arena, struct server_login *ret_login)
{
    struct http_header *headers = arena_alloc(arena, (args->option_count + 1) * sizeof *headers);
    struct server_login login = {headers, 0, args_get(args, "metrics-token-file", NULL)};
    struct metric_provider_spec trial = {0};
    const char *text, *wrong;

    if (!headers)
        return EXIT_WORLD;
    /* The value may be a secret, so the message does not quote it. */
    for (; (text = args_nth(args, "metrics-header", login.header_count)); login.header_count++)
        if (!read_header(arena, text, &headers[login.header_count]))
            return usage_error(args, "--metrics-header: expected NAME:VALUE on one line, such as "
                                     "X-Scope-OrgID:shop");
    wrong = server_login_add(&login, arena, &trial, NULL);
    if (wrong) {
        fprintf(stderr, "coalmine %s: --metrics-token-file: %s\n", args->verb->name, wrong);
        return EXIT_INPUT;
    }
    *ret_login = login;
    return 0;
}
