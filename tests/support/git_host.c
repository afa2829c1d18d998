#include "tests/support/git_host.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

/* ---- the repository ---- */

static const char *add_commit(struct git_host_state *h, const char *tree, const char *parent,
                              const char *path, const char *date)
{
    char hash[41];

    snprintf(hash, sizeof hash, "%08x%032d", (unsigned)json_count(h->commits) + 0xc0, 0);
    build_set(h->commits, hash,
              build_object("tree", build_str(tree), "parent", build_given(parent), "path",
                           build_str(path), "date", build_str(date), NULL));
    return json_get(h->commits, hash)->string;
}

const char *git_host_push(struct git_host_state *h, const char *tree, const char *path,
                          const char *date)
{
    const char *hash = add_commit(h, tree, json_text(h->branches, "trunk"), path, date);

    build_set(h->branches, "trunk", build_str(hash));
    return hash;
}

static const char *of_commit(const struct git_host_state *h, const char *hash, const char *member)
{
    return json_text(json_get(h->commits, hash), member);
}

const char *git_host_merge(struct git_host_state *h, enum git_merge how, const char *tree,
                           const char *path, const char *written, const char *merged)
{
    const char *base = json_get(h->commits, json_text(h->branches, "trunk"))->string;
    const char *date = how == GIT_MERGE_COMMIT ? written : merged, *changed, *last;

    if (how == GIT_SQUASH) {
        changed = last = add_commit(h, tree, base, path, merged);
    } else {
        changed = add_commit(h, "second", add_commit(h, "first", base, path, date), path, date);
        last = add_commit(h, tree, changed, "README.md", date);
    }
    if (how == GIT_MERGE_COMMIT) {
        const char *second = last;

        last = add_commit(h, tree, base, path, merged);
        build_set(json_get(h->commits, last), "second", build_str(second));
    }
    build_set(json_get(h->commits, changed), "landed", build_str(last));
    build_set(json_get(h->commits, changed), "landed_at", build_str(merged));
    build_set(h->branches, "trunk", build_str(last));
    return how == GIT_MERGE_COMMIT ? last : changed;
}

/* ---- what both do, each in its words ---- */

struct visit {
    struct git_host_state *h;
    struct server_call *call;
    bool hub;
    const char *path; /* below the repository */
    cJSON *body;      /* NULL = a GET */
    int status;
};

static const char *query(const struct visit *v, const char *hub, const char *lab)
{
    const char *value = call_query(v->call, v->hub ? hub : lab);

    return value ? value : "";
}

static size_t page_size(const struct visit *v)
{
    size_t asked = strtoul(query(v, "per_page", "per_page"), NULL, 10);

    return asked > 100 ? 100 : asked > 0 ? asked : v->hub ? 30 : 20;
}

static const char *behind(const char *text, const char *prefix)
{
    return text && strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

static cJSON *one(const char *name, cJSON *value)
{
    return build_object(name, value, NULL);
}

static cJSON *refuse(struct visit *v, int hub, int lab, const char *message)
{
    v->status = v->hub ? hub : lab;
    return one("message", build_str(message));
}

/* GitHub has the reasons beside the message. GitLab has a list of them in its place. */
static cJSON *refuse_request(struct visit *v, int lab, const char *reason)
{
    cJSON *answer = refuse(v, 422, lab, "Validation Failed");

    if (v->hub)
        build_set(answer, "errors",
                  build_list(build_object("resource", build_str("PullRequest"), "code",
                                          build_str("custom"), "message", build_str(reason), NULL),
                             NULL));
    else
        build_set(answer, "message", build_list(build_str(reason), NULL));
    return answer;
}

/* By default Git follows the side of a merge that the change came from, and leaves the merge out.
 */
static cJSON *list_commits(struct visit *v)
{
    const char *hash = json_text(v->h->branches, query(v, "sha", "ref_name")), *next;
    bool first_parent = !v->hub && strcmp(query(v, "", "first_parent"), "true") == 0;
    cJSON *list;

    if (*hash == '\0' && v->hub)
        return refuse(v, 404, 404, "Not Found");
    for (list = build_list(NULL); *hash && json_count(list) < page_size(v); hash = next) {
        bool changes = behind(of_commit(v->h, hash, "path"), query(v, "path", "path")) != NULL;
        bool is_left_out = changes && !first_parent && *of_commit(v->h, hash, "second");
        cJSON *date;

        next = of_commit(v->h, hash, is_left_out ? "second" : "parent");
        if (!changes || is_left_out)
            continue;
        date = build_str(of_commit(v->h, hash, "date"));
        build_append(list, v->hub
                               ? build_object("sha", build_str(hash), "commit",
                                              one("committer", one("date", date)), NULL)
                               : build_object("id", build_str(hash), "committed_date", date, NULL));
    }
    return list;
}

static cJSON *get_branch(struct visit *v, const char *name)
{
    cJSON *hash = build_str(json_str(v->h->branches, name));

    if (hash == NULL)
        return refuse(v, 404, 404, "Not Found");
    return v->hub ? one("object", one("sha", hash)) : one("commit", one("id", hash));
}

static cJSON *add_branch(struct visit *v, const char *name, const char *hash)
{
    if (!name || !*name || !json_get(v->h->commits, hash))
        return refuse(v, 422, 400, "Invalid reference");
    if (json_get(v->h->branches, name)) {
        v->h->duplicates++;
        return refuse(v, 422, 400, "Branch already exists");
    }
    build_set(v->h->branches, name, build_str(hash));
    return get_branch(v, name);
}

static cJSON *request_json(const struct visit *v, size_t number)
{
    return one(v->hub ? "html_url" : "web_url",
               build_strf("https://git.test/acme/deploy/requests/%zu", number));
}

/* GitHub lists only open ones by default, and ignores a head without its owner. */
static cJSON *list_requests(const struct visit *v)
{
    const char *from = behind(query(v, "head", "source_branch"), v->hub ? "acme:" : "");
    const char *into = query(v, "base", "target_branch"), *state = query(v, "state", "state");
    bool all = strcmp(state, "all") == 0 || (!v->hub && !*state);
    cJSON *list = build_list(NULL);

    for (size_t n = json_count(v->h->requests); n > 0 && json_count(list) < page_size(v); n--) {
        const cJSON *r = cJSON_GetArrayItem(v->h->requests, (int)n - 1);

        if ((!from || !*from || strcmp(json_text(r, "from"), from) == 0) &&
            (!*into || strcmp(json_text(r, "into"), into) == 0) && (all || !json_get(r, "closed")))
            build_append(list, request_json(v, n));
    }
    return list;
}

/* A request that is closed does not stand in the way of another one. */
static cJSON *add_request(struct visit *v, const char *from, const char *into, const char *text)
{
    size_t title_len = strlen(json_text(v->body, "title"));

    from = json_text(v->body, from);
    into = json_text(v->body, into);
    if (!json_get(v->h->branches, from) || !json_get(v->h->branches, into))
        return refuse_request(v, 400, "a branch does not exist");
    if (title_len == 0 || title_len > 255)
        return refuse_request(v, 400, "the title is missing or too long");
    for (const cJSON *r = v->h->requests->child; r; r = r->next) {
        if (strcmp(json_text(r, "from"), from) == 0 && strcmp(json_text(r, "into"), into) == 0 &&
            !json_get(r, "closed")) {
            v->h->duplicates++;
            return refuse_request(v, 409, "a request already exists for this branch");
        }
    }
    build_append(v->h->requests, build_object("from", build_str(from), "into", build_str(into),
                                              "text", build_str(json_text(v->body, text)), NULL));
    return request_json(v, json_count(v->h->requests));
}

/* ---- GitHub ---- */

static cJSON *get_commit(struct visit *v, const char *hash)
{
    static const char *const names[] = {"parent", "second"};
    cJSON *parents;

    if (!json_get(v->h->commits, hash))
        return refuse(v, 404, 404, "Not Found");
    parents = build_list(NULL);
    for (int i = 0; i < 2 && *of_commit(v->h, hash, names[i]); i++)
        build_append(parents, one("sha", build_str(of_commit(v->h, hash, names[i]))));
    return build_object("tree", one("sha", build_str(of_commit(v->h, hash, "tree"))), "parents",
                        parents, NULL);
}

/* An open request has a merge commit, too: that of a trial, which is on no branch. */
static cJSON *requests_of_commit(const struct visit *v, const char *hash)
{
    cJSON *list = build_list(build_object("merged_at", cJSON_CreateNull(), "merge_commit_sha",
                                          build_strf("%040d", 1), "base",
                                          one("ref", build_str("trunk")), NULL),
                             NULL);

    if (*of_commit(v->h, hash, "landed"))
        build_append(list,
                     build_object("merged_at", build_str(of_commit(v->h, hash, "landed_at")),
                                  "merge_commit_sha", build_str(of_commit(v->h, hash, "landed")),
                                  "base", one("ref", build_str("trunk")), NULL));
    return list;
}

static cJSON *github(struct visit *v)
{
    const cJSON *parent = cJSON_GetArrayItem(json_get(v->body, "parents"), 0);
    const char *hash = behind(v->path, "/git/commits/"), *ref = behind(v->path, "/git/ref/heads/");

    if (strcmp(v->path, "/pulls") == 0)
        return v->body ? add_request(v, "head", "base", "body") : list_requests(v);
    if (!v->body && strcmp(v->path, "/commits") == 0)
        return list_commits(v);
    for (const cJSON *c = v->h->commits->child; c && !v->body; c = c->next) {
        const char *rest = behind(behind(v->path, "/commits/"), c->string);

        if (rest && strcmp(rest, "/pulls") == 0)
            return requests_of_commit(v, c->string);
    }
    if (!v->body && ref)
        return get_branch(v, ref);
    if (!v->body && hash)
        return get_commit(v, hash);
    if (v->body && strcmp(v->path, "/git/commits") == 0) {
        if (!json_str(v->body, "message") || !json_str(v->body, "tree"))
            return refuse(v, 422, 422, "Invalid request");
        return one("sha", build_str(add_commit(v->h, json_text(v->body, "tree"),
                                               parent ? parent->valuestring : "", "", "")));
    }
    if (v->body && strcmp(v->path, "/git/refs") == 0)
        return add_branch(v, behind(json_str(v->body, "ref"), "refs/heads/"),
                          json_text(v->body, "sha"));
    return refuse(v, 404, 404, "Not Found");
}

/* ---- GitLab ---- */

/* A merge is reverted to its first parent. This only knows how to revert the head of a branch. */
static cJSON *revert_commit(struct visit *v, const char *action)
{
    const char *name = json_text(v->body, "branch"), *head = json_text(v->h->branches, name);
    cJSON *answer;

    if (*head == '\0')
        return refuse(v, 404, 404, "404 Branch Not Found");
    action = behind(action, head);
    if (!action || strcmp(action, "/revert") != 0) {
        answer = refuse(v, 400, 400, "this commit cannot be reverted automatically");
        build_set(answer, "error_code", build_str("empty"));
        return answer;
    }
    head = add_commit(v->h, of_commit(v->h, of_commit(v->h, head, "parent"), "tree"), head, "", "");
    build_set(v->h->branches, name, build_str(head));
    return one("id", build_str(head));
}

static cJSON *gitlab(struct visit *v)
{
    if (strcmp(v->path, "/merge_requests") == 0)
        return v->body ? add_request(v, "source_branch", "target_branch", "description")
                       : list_requests(v);
    if (!v->body && strcmp(v->path, "/repository/commits") == 0)
        return list_commits(v);
    if (!v->body && behind(v->path, "/repository/branches/"))
        return get_branch(v, behind(v->path, "/repository/branches/"));
    if (v->body && strcmp(v->path, "/repository/branches") == 0)
        return add_branch(v, json_text(v->body, "branch"), json_text(v->body, "ref"));
    if (v->body && behind(v->path, "/repository/commits/"))
        return revert_commit(v, behind(v->path, "/repository/commits/"));
    v->status = 404;
    return one("error", build_str("404 Not Found"));
}

/* ---- a call ---- */

static cJSON *refuse_write(struct visit *v)
{
    if (v->hub)
        return refuse(v, 403, 403, "the token has too few rights");
    v->status = 403;
    return build_object("error", build_str("insufficient_scope"), "error_description",
                        build_str("the token has too few rights"), NULL);
}

static cJSON *answer_to(struct visit *v)
{
    const char *token = behind(call_header(v->call, "Authorization"), "Bearer ");

    if (v->h->refuses) /* a server may quote what it was sent */
        return refuse(v, v->h->refuses, v->h->refuses, token);
    if (v->hub && !call_header(v->call, "User-Agent"))
        return refuse(v, 403, 403, "a User-Agent is required");
    if (!token || strcmp(token, GIT_HOST_TOKEN) != 0)
        return refuse(v, 401, 401, "Bad credentials");
    if (v->path == NULL)
        return refuse(v, 404, 404, "Not Found");
    if (v->body && v->h->read_only)
        return refuse_write(v);
    if (*v->path == '\0')
        return one("default_branch", build_str("trunk"));
    return v->hub ? github(v) : gitlab(v);
}

static void serve(void *ctx, struct server_call *call)
{
    struct visit v = {.h = ctx, .call = call};
    size_t len;
    const char *body = call_body(call, &len);
    cJSON *answer;
    char *text;

    v.h->calls++;
    v.hub = behind(call_path(call), "/api/v3/") != NULL;
    v.path = behind(call_path(call),
                    v.hub ? "/api/v3/repos/acme/deploy" : "/api/v4/projects/acme/deploy");
    if (strcmp(call_method(call), "POST") == 0 &&
        behind(call_header(call, "Content-Type"), "application/json"))
        v.body = json_parse(body, len, NULL);
    v.status = v.body ? 201 : 200;
    answer = answer_to(&v);
    /* GitLab's rate limit answers in plain text. */
    text = v.status == 429 && !v.hub ? build_dup("Retry later\n") : json_print(answer);
    if (v.h->refuses && v.h->limit[0]) {
        call_add_header(call, v.h->limit[0], v.h->limit[1]);
        call_add_header(call, "x-ratelimit-remaining", "0");
    }
    json_free(answer);
    json_free(v.body);
    call_answer_with(call, v.status, *text == 'R' ? "text/plain" : "application/json", text,
                     strlen(text));
}

void git_host_start(struct git_host_state *h)
{
    const struct server_options options = {.address = "127.0.0.1", .handler = serve, .ctx = h};

    *h = (struct git_host_state){.commits = build_object(NULL),
                                 .branches = build_object(NULL),
                                 .requests = build_list(NULL)};
    ck_assert_int_eq(server_start_thread(&options, &h->server), 0);
}

void git_host_stop(struct git_host_state *h)
{
    server_stop(h->server);
    json_free(h->commits);
    json_free(h->branches);
    json_free(h->requests);
}
