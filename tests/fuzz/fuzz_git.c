/* Lines: the address of a repository, then one answer of its host for each call. Nothing is sent.
 */
#include <assert.h>
#include <string.h>

#include "adapters/git/revert.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char *next_line(char **rest)
{
    char *line = *rest;

    *rest += strcspn(line, "\n");
    if (**rest)
        *(*rest)++ = '\0';
    return line;
}

static int answer(void *rest, const struct http_request *req, struct http_response *ret)
{
    const char *line = next_line(rest);

    /* Every write makes a loose object, or is about the branch of the revert. */
    assert(!req->body || strstr(req->body, "coalmine/revert-") || strstr(req->url, "/git/"));
    memset(ret, 0, sizeof *ret);
    return http_response_fill(ret, *line ? 200 : 404, NULL, 0, line, strlen(line));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(0);

    for (int hub = 0; hub < 2; hub++) {
        char *rest = arena_strndup(arena, (const char *)data, size);
        const struct http_client http = {.self = &rest, .perform = answer};
        const struct git_settings settings = {next_line(&rest), "t", hub ? "github" : "gitlab", ""};
        struct git_release release = {
            .path = "apps", .primary_ms = 1767225600000, .began_ms = 1767398400000};
        const struct git_revert revert = {&release, "Revert", "why"};
        const char *url;
        struct git g;

        if (!git_open(&g, arena, &http, &settings) ||
            !git_find_release(&g, &release) ||
            !(release.refusal || git_request_revert(&g, &revert, &url)))
            assert(g.error != NULL);
    }
    arena_free(arena);
    return 0;
}
