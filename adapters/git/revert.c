#include "adapters/git/revert.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/git/host.h"
#include "engine/hash.h"
#include "engine/num.h"

#define TIMEOUT_MS 15000
#define ANSWER_MAX (16u << 20) /* a comparison comes with its patches */
#define RATE_PAUSE_S 60        /* where a rate limit names no time, as GitHub asks */

bool git_fail(struct git *g, const char *error)
{
    g->error = error ? error : "out of memory";
    return false;
}

/* ---- calls ---- */

/*
 * Extract the reason from the answer to a failed call. GitHub has details beside its message.
 * GitLab's message may be a list, an object, or an OAuth error.
 */
static const char *reason_of(struct git *g, const cJSON *answer, const char *body)
{
    const cJSON *message = json_get(answer, "message"), *errors = json_get(answer, "errors");
    const char *detail = errors ? json_text(errors->child, "message") : "";
    char *line;

    if (g->status == 301)
        return "the repository has moved; correct `repository` in the Secret";
    if (answer == NULL && (*body == '\0' || *body == '<' || g->status / 100 == 2))
        return "the answer is not JSON";
    if (cJSON_IsArray(message))
        message = message->child;
    if (message && cJSON_IsString(message) && (*detail || !errors))
        return *detail ? detail : message->valuestring;
    if (answer == NULL || json_str(answer, "error_description"))
        return json_str_or(answer, "error_description", body);
    line = json_print(answer);
    body = line ? arena_strdup(g->arena, line) : NULL;
    free(line);
    return body ? body : "";
}

/* Read a header that holds seconds, with `otherwise_s` as the default. Returns milliseconds. */
static int64_t header_ms(const struct http_response *r, const char *name, int64_t otherwise_s)
{
    const char *text = http_response_header(r, name);
    int64_t seconds;

    if (!text || !num_parse_int(text, strlen(text), &seconds) || seconds < 0 ||
        seconds > INT64_MAX / 1000)
        seconds = otherwise_s;
    return seconds * 1000;
}

static void note_rate_limit(struct git *g, const struct http_response *r)
{
    bool may_be_limit = r->status == 403 || r->status == 429;

    g->pause_ms = header_ms(r, "Retry-After", may_be_limit ? RATE_PAUSE_S : 0);
    if (header_ms(r, "x-ratelimit-remaining", 1) == 0)
        g->reset_ms = header_ms(r, "x-ratelimit-reset", 0);
}

static cJSON *read_answer(struct git *g, const struct http_request *req,
                          const struct http_response *response)
{
    cJSON *answer = json_parse(response->body, response->body_len, NULL);
    const char *reason;
    size_t len;

    g->status = response->status;
    if (answer && g->status / 100 == 2)
        return answer;
    note_rate_limit(g, response);
    reason = reason_of(g, answer, response->body);
    len = strcspn(reason, "\r\n");
    git_fail(g, arena_printf(g->arena, "%s answered %d to %s: %.*s", g->host->name, g->status,
                             req->body ? "a write" : "a read", len < 200 ? (int)len : 200, reason));
    json_free(answer);
    return NULL;
}

/*
 * GET `url`, or POST `body` to it, and return the parsed answer or NULL. Redirects are not
 * followed, so the token goes to no other host.
 */
static cJSON *send_request(struct git *g, const char *url, const char *body)
{
    char *bearer = build_join("Bearer ", g->token);
    const struct http_header headers[] = {{"Content-Type", "application/json"},
                                          {"Authorization", bearer},
                                          {"Accept", "application/json"},
                                          g->host->version};
    size_t first = body ? 0 : 1, end = g->host->version.name ? 4 : 3;
    const struct http_request req = {.method = body ? "POST" : "GET",
                                     .url = url,
                                     .headers = headers + first,
                                     .header_count = end - first,
                                     .body = body,
                                     .body_len = body ? strlen(body) : 0,
                                     .timeout_ms = TIMEOUT_MS,
                                     .body_max = ANSWER_MAX,
                                     .once = body != NULL};
    struct http_response response;
    cJSON *answer = NULL;

    if (g->http->perform(g->http->self, &req, &response) == 0)
        answer = read_answer(g, &req, &response);
    else
        git_fail(g, arena_strdup(g->arena, response.error));
    http_response_release(&response);
    free(bearer);
    return answer;
}

cJSON *git_call(struct git *g, cJSON *body, const char *format, ...)
{
    struct strbuf url = STRBUF_INIT;
    char *text = body ? json_print(body) : NULL;
    cJSON *answer = NULL;
    va_list arguments;

    strbuf_adds(&url, g->api);
    va_start(arguments, format);
    strbuf_addv(&url, format, arguments);
    va_end(arguments);
    g->status = 0;
    if (url.failed || arena_failed(g->arena) || (body && !text))
        git_fail(g, NULL);
    else
        answer = send_request(g, strbuf_str(&url), text);
    strbuf_release(&url);
    json_free(body);
    free(text);
    return answer;
}

static const cJSON *first_if_list(const cJSON *v)
{
    return v && cJSON_IsArray(v) ? v->child : v;
}

const char *git_member(const cJSON *v, const char *path)
{
    while (v && *path) {
        size_t len = strcspn(path, ".");
        char name[32];

        snprintf(name, sizeof name, "%.*s", (int)len, path);
        v = json_get(first_if_list(v), name);
        path += len + (path[len] == '.');
    }
    v = first_if_list(v);
    return v && cJSON_IsString(v) && *v->valuestring ? v->valuestring : NULL;
}

const char *git_text(struct git *g, cJSON *answer, const char *path)
{
    const char *text = git_member(answer, path);

    if (answer == NULL)
        return NULL;
    text = text ? arena_strdup(g->arena, text) : NULL;
    if (text == NULL)
        git_fail(g, arena_printf(g->arena, "an answer of %s lacks %s", g->host->name, path));
    json_free(answer);
    return text;
}

const char *git_escaped(struct git *g, const char *text)
{
    struct strbuf escaped = STRBUF_INIT;

    url_add_query_escaped(&escaped, text, strlen(text));
    text = arena_strdup(g->arena, strbuf_str(&escaped));
    strbuf_release(&escaped);
    return text ? text : ""; /* git_call() sends nothing once the arena has failed */
}

/* ---- settings ---- */

static const struct git_host *host_of(const char *provider, const struct url *url)
{
    static const struct git_host *const hosts[] = {&git_github, &git_gitlab};

    for (size_t i = 0; i < sizeof hosts / sizeof hosts[0]; i++) {
        if (*provider ? strcmp(provider, hosts[i]->name) == 0
                      : strcmp(url->host, hosts[i]->public_host) == 0)
            return hosts[i];
    }
    return NULL;
}

/*
 * Extract the project, such as "acme/deploy", from a repository's URL for browsers or `git clone`.
 * Returns NULL for any other URL.
 */
static const char *project_of(struct arena *arena, const struct url *url)
{
    const char *path;
    size_t len;

    if ((strcmp(url->scheme, "https") != 0 && strcmp(url->scheme, "http") != 0) || !*url->host ||
        url->user || url->query)
        return NULL;
    path = url->path + strspn(url->path, "/");
    len = strlen(path);
    while (len > 0 && path[len - 1] == '/')
        len--;
    if (len > 4 && strncmp(path + len - 4, ".git", 4) == 0)
        len -= 4;
    return memchr(path, '/', len) ? arena_strndup(arena, path, len) : NULL;
}

bool git_open(struct git *g, struct arena *arena, const struct http_client *http,
              const struct git_settings *settings)
{
    const char *project = NULL, *unused;
    struct url url;

    *g = (struct git){
        .arena = arena, .http = http, .token = settings->token, .branch = settings->branch};
    if (*g->token == '\0' || strpbrk(g->token, " \r\n"))
        return git_fail(g, "the Secret needs a `token` of one word");
    if (url_parse(arena, settings->repository, &url, &unused) == 0)
        project = project_of(arena, &url);
    if (project == NULL)
        return git_fail(g, "the Secret needs a `repository` of the form https://HOST/OWNER/NAME");
    g->host = host_of(settings->provider, &url);
    if (g->host == NULL)
        return git_fail(g, "the Secret needs a `provider`: github or gitlab");
    g->owner = arena_strndup(arena, project, strcspn(project, "/"));
    g->api = g->host->api_of(g, &url, project);
    if (arena_failed(arena))
        return git_fail(g, NULL);
    if (*g->branch == '\0')
        g->branch = git_text(g, git_call(g, NULL, "%s", ""), "default_branch");
    return g->branch != NULL;
}

/* ---- the revert ---- */

static bool is_empty_list(const cJSON *answer)
{
    return answer && cJSON_IsArray(answer) && answer->child == NULL;
}

bool git_check_hash(struct git *g, const char *commit)
{
    size_t len = strlen(commit);

    if ((len == 40 || len == 64) && strspn(commit, "0123456789abcdef") == len)
        return true;
    return git_fail(g, arena_printf(g->arena, "'%.70s' is not the hash of a commit", commit));
}

bool git_is_within(const char *file, const char *path)
{
    size_t len = strlen(path);

    return strncmp(file, path, len) == 0 && (file[len] == '\0' || file[len] == '/');
}

cJSON *git_message(const struct git_revert *revert)
{
    const struct git_release *r = revert->release;

    return build_strf("%s\n\nThis restores %s from %s.", revert->title, r->path, r->before);
}

static cJSON *find_or_open(struct git *g, const struct git_revert *revert, const char *branch)
{
    cJSON *found = g->host->list_requests(g, branch);

    if (!is_empty_list(found))
        return found;
    json_free(found);
    return g->host->make_branch(g, revert, branch) ? g->host->open_request(g, revert, branch)
                                                   : NULL;
}

bool git_request_revert(struct git *g, const struct git_revert *revert, const char **ret_url)
{
    const struct git_release *r = revert->release;
    /* One commit may hold the releases of several paths, and each has its own revert. */
    char *branch = r->changes_others ? build_text("coalmine/revert-%.12s-%08x", r->after,
                                                  fnv1a_32_text(FNV1A_32_INIT, r->path))
                                     : build_text("coalmine/revert-%.12s", r->after);
    cJSON *request;

    request = find_or_open(g, revert, branch);
    /* "It exists already" has these codes: another Canary may have failed with the same commit. */
    if (request == NULL && (g->status == 400 || g->status == 409 || g->status == 422))
        request = find_or_open(g, revert, branch);
    free(branch);
    *ret_url = git_text(g, request, g->host->request_url);
    return *ret_url != NULL;
}
