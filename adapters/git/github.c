/* GitHub's REST API: commits, the Git database, and pull requests. */
#include <string.h>

#include "adapters/git/host.h"

#define COMPARED_FILES_MAX 300 /* a comparison lists no more, and does not say so */

static const char *api_of(struct git *g, const struct url *url, const char *project)
{
    const char *domain = strchr(url->host, '.');

    if (strcmp(url->host, git_github.public_host) == 0 ||
        (domain && strcmp(domain, ".ghe.com") == 0))
        return arena_printf(g->arena, "https://api.%s/repos/%s", url->host, project);
    return arena_printf(g->arena, "%s://%s/api/v3/repos/%s", url->scheme, url->host, project);
}

static cJSON *list_commits(struct git *g, const char *from, const char *path, int count)
{
    return git_call(g, NULL, "/commits?sha=%s%s%s&per_page=%d", git_escaped(g, from),
                    path ? "&path=" : "", git_escaped(g, path ? path : ""), count);
}

static cJSON *requests_of_commit(struct git *g, const char *commit)
{
    return git_call(g, NULL, "/commits/%s/pulls?per_page=20", commit);
}

static const char *tree_of(struct git *g, const char *commit)
{
    return git_text(g, git_call(g, NULL, "/git/commits/%s", commit), "tree.sha");
}

/* The path's entry in a commit, as POST /git/trees takes it. Its sha is null if there is none. */
static cJSON *entry_of(struct git *g, const char *commit, const char *path)
{
    const char *hash = tree_of(g, commit), *mode = "", *type = "";

    for (const char *rest = path; hash && *rest; rest += *rest == '/') {
        cJSON *tree = git_call(g, NULL, "/git/trees/%s", git_escaped(g, hash));
        const cJSON *e = cJSON_GetArrayItem(json_get(tree, "tree"), 0);
        size_t len = strcspn(rest, "/");

        if (tree == NULL)
            return NULL;
        while (e && !(strlen(json_text(e, "path")) == len &&
                      strncmp(json_text(e, "path"), rest, len) == 0))
            e = e->next;
        if (e == NULL) {
            json_free(tree);
            return build_object("sha", cJSON_CreateNull(), NULL);
        }
        hash = arena_strdup(g->arena, json_text(e, "sha"));
        mode = arena_strdup(g->arena, json_text(e, "mode"));
        type = arena_strdup(g->arena, json_text(e, "type"));
        json_free(tree);
        rest += len;
    }
    return hash ? build_object("path", build_str(path), "mode", build_str(mode), "type",
                               build_str(type), "sha", build_str(hash), NULL)
                : NULL;
}

static bool compare_entries(struct git *g, struct git_release *r)
{
    cJSON *before = entry_of(g, r->before, r->path);
    cJSON *after = before ? entry_of(g, r->after, r->path) : NULL;
    bool ok = after != NULL;

    if (ok && !json_str(before, "sha"))
        r->refusal = "the path was missing when the primary's version was released";
    else if (ok && json_equal(before, after))
        r->refusal = GIT_SAME;
    json_free(before);
    json_free(after);
    return ok;
}

static bool compare(struct git *g, struct git_release *r)
{
    cJSON *answer = git_call(g, NULL, "/compare/%s...%s?per_page=1", r->before, r->after);
    const cJSON *files = json_get(answer, "files");
    size_t count = json_count(files);

    if (answer == NULL)
        return false;
    r->changes_others = files == NULL || count >= COMPARED_FILES_MAX;
    for (const cJSON *f = files ? files->child : NULL; f; f = f->next) {
        if (!git_is_within(json_text(f, "filename"), r->path) ||
            !git_is_within(json_str_or(f, "previous_filename", r->path), r->path))
            r->changes_others = true;
    }
    json_free(answer);
    if (r->changes_others)
        return compare_entries(g, r);
    r->refusal = count == 0 ? GIT_SAME : NULL;
    return true;
}

static cJSON *list_requests(struct git *g, const char *branch)
{
    return git_call(g, NULL, "/pulls?state=all&head=%s:%s&base=%s&per_page=1", g->owner,
                    git_escaped(g, branch), git_escaped(g, g->branch));
}

/*
 * Find or create the Git tree for the revert: that of the release's last commit, with r->path as it
 * was before the release. Returns the tree's hash, or NULL on failure.
 */
static const char *restored_tree(struct git *g, const struct git_release *r)
{
    const char *tree = tree_of(g, r->changes_others ? r->after : r->before);
    cJSON *entry, *body;

    if (tree == NULL || !r->changes_others)
        return tree;
    entry = entry_of(g, r->before, r->path);
    if (entry == NULL)
        return NULL;
    body = build_object("base_tree", build_str(tree), "tree", build_list(entry, NULL), NULL);
    return git_text(g, git_call(g, body, "/git/trees"), "sha");
}

/*
 * Create the revert commit, and return its hash or NULL. This API cannot revert, but a child of the
 * release's last commit with the earlier tree has the same effect.
 */
static const char *make_commit(struct git *g, const struct git_revert *revert)
{
    const char *tree = restored_tree(g, revert->release);
    cJSON *body;

    if (tree == NULL)
        return NULL;
    body = build_object("message", git_message(revert), "tree", build_str(tree), "parents",
                        build_list(build_str(revert->release->after), NULL), NULL);
    return git_text(g, git_call(g, body, "/git/commits"), "sha");
}

static bool make_branch(struct git *g, const struct git_revert *revert, const char *branch)
{
    const char *commit;
    cJSON *body;

    if (git_text(g, git_call(g, NULL, "/git/ref/heads/%s", branch), "object.sha"))
        return true;
    commit = g->status == 404 ? make_commit(g, revert) : NULL;
    if (commit == NULL)
        return false;
    body = build_object("ref", build_strf("refs/heads/%s", branch), "sha", build_str(commit), NULL);
    return git_text(g, git_call(g, body, "/git/refs"), "object.sha") != NULL;
}

static cJSON *open_request(struct git *g, const struct git_revert *revert, const char *branch)
{
    return git_call(g,
                    build_object("title", build_str(revert->title), "body", build_str(revert->text),
                                 "head", build_str(branch), "base", build_str(g->branch), NULL),
                    "/pulls");
}

const struct git_host git_github = {
    .name = "github",
    .public_host = "github.com",
    .version = {"X-GitHub-Api-Version", "2022-11-28"},
    .commit_id = "sha",
    .commit_date = "commit.committer.date",
    .commit_parent = "parents.sha",
    .request_base = "base.ref",
    .request_url = "html_url",
    .api_of = api_of,
    .list_commits = list_commits,
    .requests_of_commit = requests_of_commit,
    .compare = compare,
    .list_requests = list_requests,
    .make_branch = make_branch,
    .open_request = open_request,
};
