#include "tests/support/git_host.h"

#include <check.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"

/* ---- the repository ---- */

#define EPOCH_S 1767225600
#define PRELUDE                                                                                    \
    "set -e; cd %s; unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE\n"                                  \
    "export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 GIT_AUTHOR_NAME=team "               \
    "GIT_COMMITTER_NAME=team EMAIL=team@git.test\n"                                                \
    "export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=maintenance.auto GIT_CONFIG_VALUE_0=false\n"       \
    "at() { export GIT_COMMITTER_DATE=\"$((%d + $1)) +0000\"; }\n"                                 \
    "put() { [ -e \"$1\" ] || mkdir -p \"$(dirname \"$1\")\"; echo \"$2\" >\"$1\"; git add -A; "   \
    "git commit -qm \"$2\"; }\n"
#define OWN_INDEX "export GIT_INDEX_FILE=$PWD/.git/other-index; "

const char *git_host_run(struct git_host_state *h, const char *format, ...)
{
    struct strbuf command = STRBUF_INIT, out = STRBUF_INIT;
    const char *text = NULL;
    va_list arguments;
    FILE *shell;

    strbuf_addf(&command, PRELUDE, h->folder, EPOCH_S);
    va_start(arguments, format);
    strbuf_addv(&command, format, arguments);
    va_end(arguments);
    /* NOLINTNEXTLINE(cert-env33-c): the commands are the test's own */
    shell = popen(strbuf_str(&command), "r");
    for (int c; shell && (c = getc(shell)) != EOF;)
        strbuf_addc(&out, (char)c);
    if (shell && pclose(shell) == 0)
        text = arena_strndup(h->arena, strbuf_str(&out), out.len - (out.len > 0));
    strbuf_release(&command);
    strbuf_release(&out);
    return text;
}

/* Cut the next field off a text. NULL at its end. */
static const char *field(struct git_host_state *h, const char **rest, const char *ends)
{
    size_t len = *rest ? strcspn(*rest, ends) : 0;
    const char *text = *rest && **rest ? arena_strndup(h->arena, *rest, len) : NULL;

    if (text)
        *rest += len + ((*rest)[len] != '\0');
    return text;
}

void git_host_note_merge(struct git_host_state *h, const char *range, int at_s)
{
    const char *hashes = git_host_run(h, "git rev-list %s", range), *hash;
    char when[KUBE_TIME_MAX];

    kube_time_format(when, ((int64_t)EPOCH_S + at_s) * 1000);
    while ((hash = field(h, &hashes, "\n")) != NULL)
        build_set(h->merged, hash, build_str(when));
}

const char *git_host_merge_request(struct git_host_state *h)
{
    const cJSON *newest = cJSON_GetArrayItem(h->requests, (int)json_count(h->requests) - 1);
    const char *files = git_host_run(h, "at 86400; git merge -q --no-ff -m merge %s; git grep ''",
                                     json_text(newest, "from"));

    return files ? files : "conflict";
}

static const char *head_of(struct git_host_state *h, const char *branch)
{
    return git_host_run(h, "git rev-parse -q --verify 'refs/heads/%s'", branch);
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

static cJSON *commit_json(struct visit *v, const char *line)
{
    const char *hash = field(v->h, &line, " "), *tree = field(v->h, &line, " "), *parent;
    cJSON *date = build_str(field(v->h, &line, " ")), *parents = build_list(NULL);

    while ((parent = field(v->h, &line, " ")) != NULL)
        build_append(parents, v->hub ? one("sha", build_str(parent)) : build_str(parent));
    if (!v->hub)
        return build_object("id", build_str(hash), "committed_date", date, "parent_ids", parents,
                            NULL);
    return build_object("sha", build_str(hash), "commit", one("committer", one("date", date)),
                        "parents", parents, "tree", one("sha", build_str(tree)), NULL);
}

#define LOG "git log --format='%%H %%T %%cI %%P' "

static cJSON *list_commits(struct visit *v)
{
    bool first_parent = !v->hub && strcmp(query(v, "", "first_parent"), "true") == 0;
    const char *path = query(v, "path", "path"), *line;
    const char *lines = git_host_run(
        v->h, LOG "%s -%zu '%s' -- %s%s%s", first_parent ? "--first-parent" : "", page_size(v),
        query(v, "sha", "ref_name"), *path ? "'" : "", path, *path ? "'" : "");
    cJSON *list;

    if (lines == NULL && v->hub)
        return refuse(v, 404, 404, "Not Found");
    for (list = build_list(NULL); (line = field(v->h, &lines, "\n")) != NULL;)
        build_append(list, commit_json(v, line));
    return list;
}

/* An open request names the commit, too, and so does one into another branch. */
static cJSON *requests_of_commit(const struct visit *v, const char *hash)
{
    const char *const requests[][2] = {{NULL, "trunk"},
                                       {"2030-01-01T00:00:00Z", "staging"},
                                       {json_str(v->h->merged, hash), "trunk"}};
    cJSON *list = build_list(NULL);

    for (size_t i = 0; i < 3; i++) {
        cJSON *at = requests[i][0] ? build_str(requests[i][0]) : cJSON_CreateNull();
        cJSON *into = build_str(requests[i][1]);

        build_append(list, build_object("merged_at", at, v->hub ? "base" : "target_branch",
                                        v->hub ? one("ref", into) : into, NULL));
    }
    return list;
}

static cJSON *list_files(struct visit *v, const char *range)
{
    const char *names = git_host_run(v->h, "git diff --name-only --no-renames %s", range), *name;
    cJSON *list = build_list(NULL);

    while ((name = field(v->h, &names, "\n")) != NULL)
        build_append(list, v->hub ? one("filename", build_str(name))
                                  : build_object("old_path", build_str(name), "new_path",
                                                 build_str(name), NULL));
    return list;
}

static cJSON *get_branch(struct visit *v, const char *name)
{
    cJSON *hash = build_str(head_of(v->h, name));

    if (hash == NULL)
        return refuse(v, 404, 404, "Not Found");
    return v->hub ? one("object", one("sha", hash)) : one("commit", one("id", hash));
}

static cJSON *add_branch(struct visit *v, const char *name, const char *hash)
{
    if (name && head_of(v->h, name)) {
        v->h->duplicates++;
        return refuse(v, 422, 400, "Branch already exists");
    }
    if (!name || !hash || !git_host_run(v->h, "git branch '%s' %s", name, hash))
        return refuse(v, 422, 400, "Invalid reference");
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
    if (!head_of(v->h, from) || !head_of(v->h, into))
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

static cJSON *made(struct visit *v, const char *hash)
{
    return hash ? one(v->hub ? "sha" : "id", build_str(hash)) : refuse(v, 422, 400, "Invalid");
}

static cJSON *get_tree(struct visit *v, const char *hash)
{
    const char *lines = git_host_run(v->h, "git ls-tree %s", hash), *mode;
    cJSON *list = build_list(NULL);

    while ((mode = field(v->h, &lines, " ")) != NULL) {
        const char *type = field(v->h, &lines, " "), *sha = field(v->h, &lines, "\t");

        build_append(list, build_object("mode", build_str(mode), "type", build_str(type), "sha",
                                        build_str(sha), "path",
                                        build_str(field(v->h, &lines, "\n")), NULL));
    }
    return one("tree", list);
}

/* An entry replaces whatever the base has at its path. */
static cJSON *add_tree(struct visit *v)
{
    const cJSON *e = cJSON_GetArrayItem(json_get(v->body, "tree"), 0);

    return made(v, git_host_run(v->h,
                                OWN_INDEX "path='%s' sha=%s; git read-tree %s\n"
                                          "git rm -qrf --cached \"$path\"\n"
                                          "if [ %s = tree ]; then git read-tree -i "
                                          "--prefix=\"$path/\" $sha\n"
                                          "else git update-index --add --cacheinfo %s $sha "
                                          "\"$path\"; fi; git write-tree",
                                json_text(e, "path"), json_text(e, "sha"),
                                json_text(v->body, "base_tree"), json_text(e, "type"),
                                json_text(e, "mode")));
}

static cJSON *github_write(struct visit *v)
{
    const cJSON *parent = cJSON_GetArrayItem(json_get(v->body, "parents"), 0);

    if (strcmp(v->path, "/pulls") == 0)
        return add_request(v, "head", "base", "body");
    if (strcmp(v->path, "/git/trees") == 0)
        return add_tree(v);
    if (strcmp(v->path, "/git/commits") == 0 && parent)
        return made(v, git_host_run(v->h, "git commit-tree %s -p %s -m '%s'",
                                    json_text(v->body, "tree"), parent->valuestring,
                                    json_text(v->body, "message")));
    if (strcmp(v->path, "/git/refs") == 0)
        return add_branch(v, behind(json_str(v->body, "ref"), "refs/heads/"),
                          json_text(v->body, "sha"));
    return refuse(v, 404, 404, "Not Found");
}

static cJSON *github_read(struct visit *v)
{
    const char *rest;

    if (strcmp(v->path, "/pulls") == 0)
        return list_requests(v);
    if (strcmp(v->path, "/commits") == 0)
        return list_commits(v);
    if ((rest = behind(v->path, "/commits/")) && strstr(rest, "/pulls"))
        return requests_of_commit(v, field(v->h, &rest, "/"));
    if ((rest = behind(v->path, "/compare/")) != NULL)
        return one("files", list_files(v, rest));
    if ((rest = behind(v->path, "/git/ref/heads/")) != NULL)
        return get_branch(v, rest);
    if ((rest = behind(v->path, "/git/trees/")) != NULL)
        return get_tree(v, rest);
    if ((rest = behind(v->path, "/git/commits/")) != NULL)
        return commit_json(v, git_host_run(v->h, LOG "-1 %s", rest));
    return refuse(v, 404, 404, "Not Found");
}

/* ---- GitLab ---- */

/* A merge is reverted to its first parent. */
static cJSON *revert_commit(struct visit *v, const char *hash)
{
    return made(v, git_host_run(v->h,
                                OWN_INDEX "b='%s' c=%s; git read-tree $b\n"
                                          "git diff --binary $c $c^ | git apply --cached 2>&-\n"
                                          "c=$(git commit-tree $(git write-tree) -p $b -m revert)\n"
                                          "git branch -f $b $c; echo $c",
                                json_text(v->body, "branch"), hash));
}

static cJSON *commit_actions(struct visit *v)
{
    const char *start = json_text(v->body, "start_sha"), *hash;
    const cJSON *a = cJSON_GetArrayItem(json_get(v->body, "actions"), 0);
    bool ok = a && git_host_run(v->h, OWN_INDEX "git read-tree %s", start);
    cJSON *branch;

    for (; ok && a; a = a->next) {
        const char *action = json_text(a, "action"), *file = json_text(a, "file_path");
        bool exists = *git_host_run(v->h, OWN_INDEX "git ls-files '%s'", file) != '\0';

        if (exists == (strcmp(action, "create") == 0))
            ok = false;
        else if (strcmp(action, "delete") == 0)
            ok = git_host_run(v->h, OWN_INDEX "git rm -qf --cached '%s'", file) != NULL;
        else
            ok = git_host_run(v->h,
                              OWN_INDEX "git update-index --add --cacheinfo 100644 $(echo %s | "
                                        "base64 -d | git hash-object -w --stdin) '%s'",
                              json_text(a, "content"), file) != NULL;
    }
    hash = ok ? git_host_run(v->h, OWN_INDEX "git commit-tree $(git write-tree) -p %s -m '%s'",
                             start, json_text(v->body, "commit_message"))
              : NULL;
    branch = add_branch(v, json_text(v->body, "branch"), hash);
    if (v->status != 201)
        return branch;
    json_free(branch);
    return made(v, hash);
}

static cJSON *gitlab_write(struct visit *v)
{
    const char *rest = behind(v->path, "/repository/commits/");

    if (strcmp(v->path, "/merge_requests") == 0)
        return add_request(v, "source_branch", "target_branch", "description");
    if (strcmp(v->path, "/repository/branches") == 0)
        return add_branch(v, json_text(v->body, "branch"), json_text(v->body, "ref"));
    if (strcmp(v->path, "/repository/commits") == 0)
        return commit_actions(v);
    if (rest && strstr(rest, "/revert"))
        return revert_commit(v, field(v->h, &rest, "/"));
    return refuse(v, 404, 404, "404 Not Found");
}

static cJSON *gitlab_read(struct visit *v)
{
    const char *rest = behind(v->path, "/repository/commits/"), *hash = field(v->h, &rest, "/");

    if (strcmp(v->path, "/merge_requests") == 0)
        return list_requests(v);
    if (strcmp(v->path, "/repository/commits") == 0)
        return list_commits(v);
    if (hash && strcmp(rest, "merge_requests") == 0)
        return requests_of_commit(v, hash);
    if (hash && strcmp(rest, "diff") == 0)
        return list_files(v, arena_printf(v->h->arena, "%s^ %s", hash, hash));
    if ((rest = behind(v->path, "/repository/branches/")) != NULL)
        return get_branch(v, rest);
    if ((rest = behind(v->path, "/repository/files/")) != NULL)
        rest =
            git_host_run(v->h, "f='%s:%s'; git cat-file -e \"$f\" 2>&-; git show \"$f\" | base64",
                         query(v, "", "ref"), rest);
    return rest ? one("content", build_str(rest)) : refuse(v, 404, 404, "404 Not Found");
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
    if (v->hub && !behind(call_header(v->call, "X-GitHub-Api-Version"), "2022-11-28"))
        return refuse(v, 400, 400, "this stand-in speaks version 2022-11-28 only");
    if (!token || strcmp(token, GIT_HOST_TOKEN) != 0)
        return refuse(v, 401, 401, "Bad credentials");
    if (v->path == NULL)
        return refuse(v, 404, 404, "Not Found");
    if (v->body && v->h->read_only)
        return refuse_write(v);
    if (*v->path == '\0')
        return one("default_branch", build_str("trunk"));
    if (v->body)
        return v->hub ? github_write(v) : gitlab_write(v);
    return v->hub ? github_read(v) : gitlab_read(v);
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

    *h = (struct git_host_state){.arena = arena_new(0),
                                 .folder = "/tmp/git-host-XXXXXX",
                                 .merged = build_object(NULL),
                                 .requests = build_list(NULL)};
    ck_assert(mkdtemp(h->folder) && git_host_run(h, "git init -q --template= -b trunk"));
    ck_assert_int_eq(server_start_thread(&options, &h->server), 0);
}

void git_host_stop(struct git_host_state *h)
{
    server_stop(h->server);
    ck_assert(git_host_run(h, "rm -rf %s", h->folder));
    arena_free(h->arena);
    json_free(h->merged);
    json_free(h->requests);
}
